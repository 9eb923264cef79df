/** The slowdown of a disk or a CPU. The worst active fault counts, because multiplying factors could make one sync take a minute. */
export class Slowness {
  factor = 1
  readonly #inForce: number[] = []

  /** Applies a slowdown factor until the returned function is called. */
  add(factor: number): () => void {
    this.#inForce.push(factor)
    this.#settle()
    return () => {
      this.#inForce.splice(this.#inForce.indexOf(factor), 1)
      this.#settle()
    }
  }

  #settle(): void {
    this.factor = Math.max(1, ...this.#inForce)
  }
}
