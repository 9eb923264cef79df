/// <reference lib="dom" />

/** The element of the page with an id, which is of this kind. */
export const elementOf = <A extends HTMLElement>(kind: new () => A, id: string): A => {
  const found = document.getElementById(id)
  if (found instanceof kind) return found
  throw new Error(`the page has no element with the id ${id}`)
}

export const element = (id: string): HTMLElement => elementOf(HTMLElement, id)
