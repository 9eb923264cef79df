/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples balancer` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "cart=last-write-wins": {
    "carts-are-consistent":
      "sg1.jVTNCsIwDH6VsKsU-oPzpCDzLWSHro0wlA6STU--u6TddB4EC6FtGtrky_f1XB1lXGJzaq6wVlvwNLLyhCoMiXseMQnFOn_zKSC9cbN2pzWImcWchlproaABb4EMkPR9BtFBcGvsfJTKJkb6zvqXXxL756D9fBGMzP2QWB0Y6Y5k97UWmW22Oc2lJgPLykIJNPMs-3IFxE54Wtw8NzK_LDrkUWWw1aNPXD3bFw9iou",
  },
  "cart=local": {
    "carts-are-consistent":
      "sg1.pZOxDgIhDIZfpWGWBE4M0U0XJ1cXcwNwDJcY8NrT5ze9RnIOTpIQKDT85c_XmzryuE6ner7AuttSwJl0wKxTLTTSnAsjFsM9lJSx-bb3xkDH04KeyIB3YL1jAMW0LSSOfjgXBv7XkzJ-18zyf130G7Uq18Jn1wFlfPGJrBwTjbUQDJERbIg5eUzQkmTh7YE1ZnXYGbPoL8Ktsfo3I8UX",
  },
  "cart=sticky": {
    "carts-are-consistent":
      "sg1.i1ZyBIEki0Bjg3IF5NyWnFhUUqybWJSqm5yfV5xZXJKaB0piSYk5iXnJqUXwcDMyMjUwUABhI0MQMrQ0AyU-I1BwmSgkG1lCQ9AELcgSU0AeKi1OLUJ1LMheYiTgvihOLSpLLTJ0MDfTNipGcqGhAoxlpABVA6VB_OLizPy8YoWUJFCqgwgXQ6MFbJGVUnFJZnJ2pVJtLAAoJOU",
  },
  "health=probes": {
    "healthy-servers-are-kept":
      "sg1.i1ZyBIHgCKewsHIF5NyWkZqYU5JRqVucWlSWWlSsm1iUqgtKw0o6SkmJOYl5yalF8LAzMjU3MFAwBhGGRgYGSjpKBcag4Es2Rg6kgsT0VCWw7aUlVhBjDXXtYIYZOliaGmgbmhro4JA2MsQvb2wMkUdyoKECjGWkANUBpUH84uLM_LxihZQkUMKDehMaMxDPg9xclJ-UWqxUGwsA1Yle",
  },
}
