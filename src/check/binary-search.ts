/** Binary search in a sorted array. */

/** The first index below `end` whose item satisfies the predicate, or `end`. All later items must satisfy it too. */
export const binarySearch = <A>(sorted: readonly A[], isSo: (each: A) => boolean, end = sorted.length): number => {
  let low = 0
  let high = end
  while (low < high) {
    const middle = (low + high) >> 1
    if (isSo(sorted[middle] as A)) high = middle
    else low = middle + 1
  }
  return low
}
