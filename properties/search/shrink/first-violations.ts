/** Written by `npm run generate -- first-violations`. For each flawed design and the seeds 1, 2, 3 …, the number of an early violating run. */
export const firstViolations: Readonly<Record<string, readonly number[]>> = {
  "ack=local": [68, 69],
  "ack=memory": [49, 69],
  "read=primary": [942],
  "read=any": [
    6, 9, 9, 6, 4, 3, 1, 1, 2, 3, 4, 4, 7, 4, 7, 8, 4, 7, 3, 4, 4, 8, 7, 5, 7, 13, 14, 1, 8, 9, 4, 4, 9, 1, 6, 17, 6, 7,
    2, 4, 7, 4, 4, 7, 2, 6,
  ],
  "read=sticky": [
    6, 8, 9, 6, 8, 3, 1, 1, 6, 2, 7, 4, 8, 10, 4, 8, 4, 7, 3, 5, 4, 7, 5, 5, 6, 12, 7, 1, 10, 8, 4, 5, 8, 1, 6, 4, 6, 8,
    4, 8, 7, 4, 4, 7, 2, 7,
  ],
  "read=cookie": [1413, 704],
  "promote=latest": [119, 3, 39, 221, 122, 78, 95, 40, 57, 32, 90, 49],
  "rejoin=resume": [68, 98, 151],
  "apply=on-arrival": [
    1, 3, 3, 3, 2, 1, 3, 8, 1, 1, 12, 4, 4, 1, 3, 8, 10, 1, 3, 3, 11, 6, 4, 14, 14, 4, 3, 1, 3, 4, 1, 3, 14, 4, 4, 3, 3,
    4, 4, 4, 3, 8, 4, 3, 8, 4, 7, 8, 1, 1, 4, 6, 1, 4, 3, 4, 3, 3, 1, 3, 1, 4, 1, 1, 3, 1, 4, 1, 3, 3, 3, 1, 1, 3, 4, 3,
    3, 1, 4, 1, 3,
  ],
  "recover=trust-length": [121, 399, 1010, 492],
  "backlog=unbounded": [9873],
}
