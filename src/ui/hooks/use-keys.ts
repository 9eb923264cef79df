import { useInput, usePaste } from "ink"
import { keysOf, pastedKeys } from "../terminal/input.ts"

/** Calls `press` with the name of each key, such as "a", "space" or "ctrl+c", also if several arrive together or are pasted. */
export const useKeys = (press: (name: string) => void): void => {
  useInput((input, key) => {
    for (const name of keysOf(input, key)) press(name)
  })
  usePaste((text) => {
    for (const name of pastedKeys(text)) press(name)
  })
}
