/** Yields the items, and names each on standard error before its work begins, as in `docs 3/40 README.md`. */
export function* withProgress<A>(
  task: string,
  items: readonly A[],
  nameOf: (item: A) => string = String,
): Generator<A> {
  for (const [nth, item] of items.entries()) {
    console.error(`${task} ${nth + 1}/${items.length} ${nameOf(item)}`)
    yield item
  }
}
