/** A deep copy of arrays and plain objects. Unlike `structuredClone`, it accepts any value, and leaves an instance of a class as it is. */
export const copyPlainData = <A>(value: A): A => {
  if (Array.isArray(value)) return value.map(copyPlainData) as A
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value
  return { ...value, ...Object.fromEntries(Object.entries(value).map(([key, each]) => [key, copyPlainData(each)])) }
}
