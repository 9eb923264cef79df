import { useInput, usePaste } from "ink"
import { keysOf, pastedKeys } from "../terminal/input.ts"

/** Calls `press` with the name of each key, such as "a", "space" or "ctrl+c", also if several arrive together. Pasted ones go to `paste`. */
export const useKeys = (press: (name: string) => void, paste: (names: readonly string[]) => void): void => {
  useInput((input, key) => {
    for (const name of keysOf(input, key)) press(name)
  })
  usePaste((text) => paste(pastedKeys(text)))
}
