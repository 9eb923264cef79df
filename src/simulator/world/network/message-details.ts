/** What the trace does not say about a message, and views and searches need. It is kept only if the run keeps everything. */

export class MessageDetails {
  /** The number of the first message that is in memory. */
  #first = 0
  readonly #keys: number[] = []
  readonly #operations: string[] = []
  /** The source of forgotten messages: the details of a second run of the same input, if there is one. */
  recall: (() => MessageDetails | undefined) | undefined = undefined

  setKey(number: number, key: number): void {
    this.#keys[number - this.#first] = key
  }

  setOperation(number: number, operation: string): void {
    this.#operations[number - this.#first] = operation
  }

  key(number: number): number | undefined {
    return number < this.#first ? this.recall?.()?.key(number) : this.#keys[number - this.#first]
  }

  operation(number: number): string | undefined {
    return number < this.#first ? this.recall?.()?.operation(number) : this.#operations[number - this.#first]
  }

  /** Discards the messages before a number, so that a long run needs no more memory than a short one. */
  forget(before: number): void {
    if (before <= this.#first) return
    for (const column of [this.#keys, this.#operations]) column.splice(0, before - this.#first)
    this.#first = before
  }
}
