/** For a worker that runs only built-in systems, as those of `shake` do. */
import { keepNativeLookups } from "#simulator/kernel"

keepNativeLookups()
