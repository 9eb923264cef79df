/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- site` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "cache=no replicas=no": {
    available:
      "sg1.i1ZyBIGg7CB_NwMF5NyWWJaYmQPNasWZJanwgDKyKFYwMilW0lGCIFsIBcovCuWpxSUKuYmZOQrJpcUl-bmpRcWgWE1JBHkf7OfkxOQMUJrNy1eCe6MYwq-NBQAWHEo",
  },
  "index=no": {
    available:
      "sg1.i1by8I5M1nUrzPHM8VRAzm2JZYmZOdCsVpxZkgoPKCNzSwMDBUMwUayko5RvnFJlBpJADZKk0kolkFVKOkqgrKRQnlpcopCbmJmjkFxaXJKfm1pUDIrwlMRKJStLkGMz81JSK5SslPLylWpjAQu8PQ",
    "pages-are-made-in-time":
      "sg1.i1byLcjPNygrL9F1DlRAzm0FiempxbqJRam6uYkpqbqZebolmbkgU4ozS1LhoWZkaWhgoGBsaGCgpKMERtGxYAYo-yiUpxaXKOQmZuYoJJcWl-TnphYVgyI5JREUGmAXZualpFYoWSnl5SvVxgIA2Y4m",
    "the-line-has-room":
      "sg1.i1by8I5M1nVOLioOKlZAzm0lGam6oBynm5FYrFuUnw8Ko-LMklR4gBlZmBkYKBiBCENDSwMlHaV887KyvCJwiCEHTlJppRLIUiUdJVCmUihPLS5RyE3MzFFILi0uyc9NLSoGRX1KIiiMwAGTmZeSWqFkpZSXr1QbCwAJsDb",
  },
  "queue=no": {
    available:
      "sg1.i1by8I5M1g2wMEkPdlVAzm2JZYmZOdCsVpxZkgoPKGMDYwMDBRMQYWxsYaCko5RvVGKYZwgOKeRASSqtVAJZpqSjBMpMCuWpxSUKuYmZOQrJpcUl-bmpRcWgKE9JBIUNOEDAMaVkpZSXr1QbCwA7yBj",
  },
  "servers=no": {
    available:
      "sg1.i1ZyBIHQRDfDFAMF5NyWWJaYmQPNasWZJanwgDKyKFYwMilW0lGCIFsIBcovCuWpxSUKuYmZOQrJpcUl-bmpRcWgWE1JBHkf7Ofi1KIykKiVUl6-Um0sAA5Iao",
  },
  "shards=no": {
    available:
      "sg1.i1by8I5M1vUJtnAzDVRAzm2JZYmZOdCsVpxZkgoPKGMTIwMDBQsQYW5sYKako5RvkpmZXAwOKeRASSqtVAJZpqSjBMpMCuWpxSUKuYmZOQrJpcUl-bmpRcWgKE9JBIUNOECKMxKLUoqVrJTy8pVqYwEnnP0",
  },
}
