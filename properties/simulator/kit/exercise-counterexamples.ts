/** A counterexample for each wrong attempt in demos/exercises. To renew one, run `shake` on the file and copy the token from its report. */
export const counterexamples = [
  {
    file: "checkpoint/wrong-position-only.ts",
    invariant: "totals-match",
    token:
      "sg1.i1ZyBIHwQDPP_HIF5NxWkl-SmFOsm5tYkpwBCoSM1OTsgvzMvBJ4iFmaGhgogDAcKukoFRsqFBspFBsrFJsoFJuCNBriCrTi1JwcJR1QTKWUJpcoWSmVpCYq6SgVlibmlWSWoAXk0FEMD15oEswvcjA2MNA2NAAFT05-ugJcXCkWAAlv4k",
  },
  {
    file: "checkpoint/wrong-two-files.ts",
    invariant: "totals-match",
    token:
      "sg1.i1ZyDfN39K9MC88xSlZAzm0l-SWJOcW6uYklyRmgQMhITc4uyM_MK4GHmJGZmYGBAgjDoKGBATjQktzCKlM9nYqcLMz8nd1T0oKCc5JAZhjiCr_i1JwcJR1QpKWUJpcoWSllJYJsKCxNzCvJLKlUsjJG8g6G4pLURBTFhvgUo5tMkmKSnGEECmlwGQFNjPlFtoYGFQ4G0LyRk5_uYGqgbQjjw1U5mBhamBiblxZrm4LCMyc_XQEup6RjAIZKxYYKBQYKBUZKsQAzAGc",
  },
  {
    file: "commit-rule/wrong-any-term.ts",
    invariant: "commits-survive",
    token:
      "sg1.i1YqTXMy1fWO8qosCVRAzm3J-bm5mSXFusWlRWWZZSDtEBHdotKcVHioGZmZGxgogLChgYGSjlJ-VllhHkgtluABWQxPOUYOxgYG2kYGBrCEYuxgCjYBS2owBqVWAx2lAgOFAkOlWAAQQhV",
  },
  {
    file: "commit-rule/wrong-followers-only.ts",
    invariant: "commits-advance",
    token:
      "sg1.i1bKTqk09jVzrPCKDFRAzm3J-bm5mSXFuokpZYl5ySDtEBHdotKcVHio6aanlRlnKehW5qQkKekogVE0wgJjBwNExMNj1xiU-gx0lNIsS1LzjZRiAQTP-L",
  },
  {
    file: "failover/wrong-no-reset.ts",
    invariant: "no-early-failback",
    token:
      "sg1.i1aqMHSP142wLCnx8FVAzm15-bqpiUU5lbppiZk5SaC0o6MEYuaXpRbBA83IwtDcXMHI0NxcSUcJjKJjdZRgGaygKDM3sahSu7gkMS8lqdLBAJoooOIORsVQgZS8YgdDUwMDbVMDJR2llLxiBagSBahWJR0DMFSyTTPKDIjIjiyKMsh2K1WKBQAdu_V",
  },
  {
    file: "failover/wrong-one-threshold.ts",
    invariant: "no-early-failback",
    token:
      "sg1.i1aqMHSP103KDdSNyFdAzm15-bqpiUU5lbppiZk5SaC0o6MEYuaXpRbBA0033Tiv1FhBNzfVuExJRwmMouHmFxRl5iYWVYLSSLGSjlJKXrECVEihuCQxLyWpUknHAAyV0iwyU8uKlGIBvfpe",
  },
  {
    file: "idempotent-consumer/wrong-highest-id.ts",
    invariant: "never-lost",
    token:
      "sg1.i1Yq9vXxMylKqTDLdVVAzm15oLygm5MPTliZKam5BfklqXklusn5ecWlualF8IAzMjM1MFAAYUMwDQ628vQQM4Nst1JQ8KEHVkpqQX5xZgk4iSbnl-aVKFkpJeUngfi5EK4hsuuxKU_My0NSboTkJ5jzHAwNDLSNDECuAce_AkxCSccADJXSTLMy08qVYgEh6MV",
  },
  {
    file: "idempotent-consumer/wrong-two-writes.ts",
    invariant: "never-twice",
    token:
      "sg1.i1YyiE_xLggydPTyLVZAzm15oLygW1KemQzSmpmSmluQX5KaV6KbnJ9XXJqbWgQPOSMzYwMDBRA2NVDSUco3qkxMsQCFG0oQpaQW5BdnloATZnJ-aV6JkpVSUn4SiJ8L4RqBnQZNTDBboMnHCGQyOCIVYDJKOgZgqFRgWKQUCwAxf3s",
  },
  {
    file: "ring-lookup/wrong-first-server.ts",
    invariant: "next-point",
    token:
      "sg1.i1bydnUzcs5LSvQpD1VAzm1F-aUlqUXFuonpRakgzaDw083Jz88uLYCHmZF5sYJhsYKpgYGSjlK-YXK6EUglatBk5WfmKekoFacWlaUWKVkpuSghHACxw9DB1MBA2wRsSFFqemZxSVEl1HqYM4yUdAzAUCnNIis_M0cpFgAX0Lc",
  },
  {
    file: "ring-lookup/wrong-modulo.ts",
    invariant: "few-keys-move",
    token:
      "sg1.i1ZyBIEg9xzflHQF5NyWllquCwpY3dz8MpBmUPjp5uTnZ5cWwMPMyNzQwEDBEEwUK-koZVmAggslZLLyM_OUdJSKU4vKUouUrJRclUD2g9NqemZxSVGlQlF-aUlqkSGUNlKKBQALzpM",
  },
]
