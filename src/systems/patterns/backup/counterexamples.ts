/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIFwM7Mgf08FlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAAvFgp",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZM9D4JADIb_yqWzJMd5Ijo5OJq4mhiHchw5PgTSOzD4602BmLB0aJf26fM-4fO43lV1i6tUik3aZqmiDE099FHpI7KMag3f0v7Di7U6aSl0wvUgJeyg2yfue2R8G1KBsPWFJeA1ODRIxpWjvSidarajp_KNNAkfsM2zSaxz4Y2z-dBYYk1cN9CiSY7z7_nabrTUYA9n8AEpLI4XSo3GwOsH6mNp",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZNPC8IwDMW_SsnVCQ062DzpRRAF8SwibZe10-lG2gn79tL6B73kkENe8st7R7CX8_qw3e8MGvGbNqZIhvz0poJx08Dq7mtiDxloZa5D_yWHmOdSCixjnReFwHKORaJHteb9btNGihHhL7PPRPg7M4lCBq4b2K9sBwss4sYphD03N8XjEqWc4KyUOWTw7gkf1L3So1BsXPMg4Y2jamiJo63StPSBSiWvRM2g2FKABegx0CsRNfadHeD0BArbOy",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VVPNCsIwDH6V0qsr7Ocw9DQPvoMiHrI1o0XtStJNevDdJTqE5ZBD4EvI93PVRyl7TvXpojZpm5iRDSfI5uWT88Ekh4aiUNLDcJ_jn7t9W5WlahvpNetCJ9F5S1EiCDwiabkvaQEanF-wa0ouvjmL5J9AuWtr3lWyZR0oThBsn9WKUDw4tPMDSRzjppl-6lsQGzTy-ILkx6wPOkwB9fv2AQcs6i",
  },
}
