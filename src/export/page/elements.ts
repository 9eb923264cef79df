/// <reference lib="dom" />

/** Finds an element by id. Throws if it is missing or is not an instance of `kind`. */
export const elementOf = <A extends HTMLElement>(kind: new () => A, id: string): A => {
  const found = document.getElementById(id)
  if (found instanceof kind) return found
  throw new Error(`the page has no element with the id ${id}`)
}

export const element = (id: string): HTMLElement => elementOf(HTMLElement, id)
