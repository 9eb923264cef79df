/** A property that the sandbox replaces during a run, and restores afterwards. */
export interface Swap {
  readonly on: Record<string, unknown>
  readonly name: string
  readonly virtual: PropertyDescriptor
}

export const swap = (on: unknown, name: string, value: unknown): Swap => ({
  on: on as Swap["on"],
  name,
  virtual: { value, configurable: true, writable: true, enumerable: false },
})
