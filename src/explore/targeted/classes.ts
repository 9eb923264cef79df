/** What reads alike, together: what is rare is drawn as often as a heartbeat. */
export const byClass = <A>(all: readonly (readonly [name: string, each: A])[]): ReadonlyMap<string, readonly A[]> => {
  const classes = new Map<string, A[]>()
  for (const [name, each] of all) {
    const known = classes.get(name)
    if (known === undefined) classes.set(name, [each])
    else known.push(each)
  }
  return classes
}
