/** Mouse events for components, which Ink does not have. */
import { type DOMElement, measureElement } from "ink"
import { createContext, use, useEffect, useEffectEvent, useRef } from "react"
import type { MouseInput } from "../terminal/input.ts"

type MouseListener = (event: MouseInput) => void

export const MouseContext = createContext(new Set<MouseListener>())

/** Returns a ref for a `Box`. The listener gets the events inside that box, relative to its top left corner. */
export const useMouse = (listener: MouseListener) => {
  const listeners = use(MouseContext)
  const ref = useRef<DOMElement>(null)
  const onMouse = useEffectEvent((event: MouseInput) => {
    if (ref.current === null) return
    const box = measureElement(ref.current)
    const [x, y] = [event.x - box.x, event.y - box.y]
    if (x >= 0 && y >= 0 && x < box.width && y < box.height) listener({ ...event, x, y })
  })
  useEffect(() => {
    listeners.add(onMouse)
    return () => void listeners.delete(onMouse)
  }, [listeners])
  return ref
}
