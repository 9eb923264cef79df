/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- fleet` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "contract=with-release": {
    "backlogs-get-servers":
      "sg1.vVW7btwwEPwVQq3ugN0llxJdCXGVJkgbBClomb4TLJ0IPlLk6wPqROMcOAmMAFE1xUrz4Cz1tfn00U_HD6sK96O43bYHOz7P6ykeTy4dowvfXYjNoXmanUsvoZlFyEUgaI0skEixwM5opbbsDN5baeKP3vkvNzneBvfoFnspzrwLo7uk5g7NK9uzs7Fof7LTHD_XIb61l_28bulMiz2VzmBvisna0sWO5-ni1IAEvcmxJUQkiTnuJd0H9EAMRqkux5Y1M-scD96GNJWi3OXoQmyvm7GG8exiCjatod1fxwqoAlmBqoAr0O2jTfbBRtdu9RwUYHmKOjIakV5xv3x5xD9zv4Oy3Q3R0DGg7GWOrVSsEfSvyWzRARtWJRo23AP-Tt9f43m3xIFIkiLgHFuUkokgx0M93X2EAXSnyggBEcvuLX1vh0f_EF6xO0gG6Ehu-lBxr66HV_4AV3U9A5ABKAMApkP4j81CqRi5p63WrFHLXBb5lkhUogqoAlmBqoAr0KISiY1IbDbKJV52Nu1307heUrBjKtfQlM7HutHbD8iD8Cg8CS-FV8Kz8Fr4TvheeNN8-wkBFFS",
    "machines-run-what-is-declared":
      "sg1.bZM_C8JADMW_Sri5B631D7o5uoi7OMQztQd3V0lSHMTvLlc4UWimN4X3fnk5m30eOhwbcfD7bRFd7xOJ5THZZ49qvdgbuYBM2UoXiPRLbxuhjdBkfhE2teQyNjA2wPnic8iYAqFkWx36ICdiR0nNbvXrfHyEYQruI95zHRb1P5X5HVNGU5mBXU-ijDpwCfRNtiiiLWJZxKqINdxQ8YpCMLUIRiEWU9XVy7ghKaPTDNhrb4uZ9-UDeXhp",
    "users-get-a-good-release":
      "sg1.bZOxCsIwEIZf5cjcQGOtopuji7iLw5mebaBpJHedxHeXVFIq9KZv-sl99-emTmnofDFsYfnbRqbIuiXRqNsQGh2pJ-SU8-yJZBZ38FB5MEmdh33JqYcGRgMxHXvN1iIJXc9XipYGUcd6-ejx1YdpZ-exTU3YlP9C1jOm9VShQrQdsUSUEMGj7dxAJsMmQ5Vhm6HOsIMGBR_IBFOBfkJUURZvZcMgEa0kt066Wc3n_gUs-a9",
  },
  "rollout=everywhere": {
    "users-get-a-good-release":
      "sg1.VZMxC8JADIX_ypG5B621gt0cxFXcRBziNbaFaw-SFBHxv8tVTmqmb0l4vLx3gV2c0_6Qu7NZtm0SYrEtqUXbhtBYJk8o8c7dE-nPuO1gysEUucQARtP-rVmsYe_lSOxoVKirWQhkENh1JMqogc2ArutHKhKsEpQJ1gmqBBvToOINhcz86q90yPLsBRy8D5NCDbHaz0dHTPC-fgAiK6X",
  },
}
