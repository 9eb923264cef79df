/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIEop8jyrGwFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAArFnk",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZM9D4IwEIb_SnOzJFgrfkwOLk4OJsbEOBylpEQs5FpK8NebA2LCcsPdcvfc8z6hf5yv0t397dKLRdpGqZIc9btrk8onZBjVHL6p_Ye3VvKgUqEyrts0hRU0m8x-d4xvQSoQOl8aAl6DQ4OkbRXNSaq9Yjtaqj5Ig_ABXZEPYp4Lr60putoQa2KbjiZNChx_z9c20VCNLRzBB6QwOV5KGbWG1w8099a",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZNNC8IwDIb_SsnVCQ066DzpRRDEj7OItFvWTTc30k7Yv5fWD_SSQw55kyfvewJ7vayPu8YcpBK_aWMKZMhNW-3zaupZ311J7CABo_Pb0H_JIaaplAKzUOdKCczmqCI9Kg3vt5smUAwIf5l9JsLfmVEUEqi6gd3KdrBAFTaOIey5bjWPS5RygrNMppDAuyec1_fCjEJzXtUPEi6vqBga4mCrOC1-oNDRK0HTa7bkYQFm9PRKRIl9Zwc4PwEyBTj",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCoMwDIZfpeQ6C9Wh4k7uMcbYIWqkZVuVtDp62LuPbDIwhxwCgeTj-69wliJErC9ql7YpBAo6REz65aJ1XkdLmmdB0mF_X-Y_u6aqjFF1Ib00BjKIQm_PKDL6MBKDHCBxQe6tW6ktmtKY7Bu1md0TObV1XhpzyANksI1UiOiHLqltS4Xe0rA8iEUbOy38U2BAceEo36_EbkxwAj95gvftAwVX4R",
  },
}
