/// <reference lib="dom" />
/** Small helpers for the script of a page. */

/** Finds an element by id. Throws if it is missing or is not an instance of `kind`. */
export const elementOf = <A extends Element>(kind: new () => A, id: string): A => {
  const found = document.getElementById(id)
  if (found instanceof kind) return found
  throw new Error(`the page has no element with the id ${id}`)
}

export const element = (id: string): HTMLElement => elementOf(HTMLElement, id)

const rendered = new Map<string, string>()

/** Replaces an element's contents, unless they are the same. That keeps its focus, and keeps screen readers from repeating it. */
export const render = (id: string, html: string): void => {
  if (rendered.get(id) === html) return
  rendered.set(id, html)
  elementOf(Element, id).innerHTML = html
}

/** Calls `act` with the `data-` attributes of any button that is clicked within an element. */
export const onButton = (id: string, act: (data: DOMStringMap) => void): void =>
  element(id).addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("button") : null
    if (button !== null) act(button.dataset)
  })

/** Lets the browser save a text as a file. */
export const download = (name: string, text: string, type: string): void => {
  const link = document.createElement("a")
  link.href = URL.createObjectURL(new Blob([text], { type }))
  link.download = name
  link.click()
}

/** How long a background computation may block the page at a time, in milliseconds. */
const sliceMillis = 12

/** Runs a computation in slices, and passes its result to `done`. It is abandoned as soon as `isWanted` returns false. */
export const inBackground = <A>(steps: Iterator<void, A>, isWanted: () => boolean, done: (value: A) => void): void => {
  setTimeout(() => {
    for (const end = performance.now() + sliceMillis; isWanted(); ) {
      const step = steps.next()
      if (step.done === true) return done(step.value)
      if (performance.now() > end) return inBackground(steps, isWanted, done)
    }
  })
}
