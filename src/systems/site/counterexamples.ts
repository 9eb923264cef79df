/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- site` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "cache=no replicas=no": {
    available:
      "sg1.i1ZyBIGIquByS0cF5NyWWJaYmQPNasWZJanwgDKyKFYwMilW0lGCIFsIBcovCuWpxSUKuYmZOQrJpcUl-bmpRcWgWE1JBHkf7OfkxOQMUJrNy1eCe6MYwq-NBQAwifB",
  },
  "index=no": {
    available:
      "sg1.i1by8I5M1vVIDM5MTlZAzm2JZYmZOdCsVpxZkgoPKCNzSwMDBUMwUayko5RvnFJlBpJADZKk0kolkFVKOkqgrKRQnlpcopCbmJmjkFxaXJKfm1pUDIrwlMRKJStLkGMz81JSK5SslPLylWpjAQM5ms",
    "network-is-not-saturated":
      "sg1.i1by8I5M1nWNKs4PCVVAzm15qSXl-UXZupnFunn5JbrFiSWlRYklqSBXFGeWpMLDzcjCzMBAwQhEGBpaGijpKOWbl5XlFYEDDjmMkkorlUB2K-kogfKWQnlqcYlCbmJmjkJyaXFJfm5qUTEoBaQkgoIKHD6ZeSmpFUpWSnn5SrWxAAPP33",
    "pages-render-in-time":
      "sg1.i1byLcjPNyj2cEzzzFdAzm0FiempxbpFqXkpqUW6mXm6JZm5IDOKM0tS4WFmZGloYKBgbGhgoKSjBEbRsWAGKPMolKcWlyjkJmbmKCSXFpfk56YWFYOiOCURFBZg92XmpaRWKFkp5eUr1cYCAAdOFg",
  },
  "queue=no": {
    available:
      "sg1.i1by8I5M1nX0M_UvT1dAzm2JZYmZOdCsVpxZkgoPKGMDYwMDBRMQYWxsYaCko5RvVGKYZwgOKeRASSqtVAJZpqSjBMpMCuWpxSUKuYmZOQrJpcUl-bmpRcWgKE9JBIUNOEDAMaVkpZSXr1QbCwA7_Sb",
    "pages-render-in-time":
      "sg1.VZNBC4MwDIX_Ssl1FtrqHPHgycGunnaQMWSWUVirmJbhvx_pQDbI8cuDl7w3wHLp-tpd7_12Fr9tW8anJbnaMNlVuiCj86xBLtr9ZqXRSolaKwUF5BlYnBv3SBRnb1eSbW6SqRAREx20Rn0yR5WoyODbUpStH93rj1EVok4EBfC6YEowJHZhjss0btDUbDU_GRoI8zfb3ghfwu0DcDNK",
  },
  "servers=no": {
    available:
      "sg1.i1ZyBIHATLPU0HwF5NyWWJaYmQPNasWZJanwgDKyKFYwMilW0lGCIFsIBcovCuWpxSUKuYmZOQrJpcUl-bmpRcWgWE1JBHkf7Ofi1KIykKiVUl6-Um0sAAUnYa",
  },
  "shards=no": {
    available:
      "sg1.i1by8I5M1nVLzPF3z1dAzm2JZYmZOdCsVpxZkgoPKGMTIwMDBQsQYW5sYKako5RvkpmZXAwOKeRASSqtVAJZpqSjBMpMCuWpxSUKuYmZOQrJpcUl-bmpRcWgKE9JBIUNOECKMxKLUoqVrJTy8pVqYwEeYQ-",
  },
}
