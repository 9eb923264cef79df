/** Combines a part's two pictures: the generic one of its nodes' state, and its system-specific one. */
import type { NodePicture, Picture, PictureContext, System } from "#kit"
import type { Entry } from "#sim"

export class PartPicture {
  readonly own: Picture | undefined
  readonly #state: Picture | undefined

  constructor(own: Picture | undefined, state: Picture | undefined) {
    this.own = own
    this.#state = state
  }

  see(entry: Entry): void {
    this.own?.see(entry)
    this.#state?.see(entry)
  }

  node(index: number): NodePicture | undefined {
    const [state, own] = [this.#state?.node(index), this.own?.node(index)]
    if (state === undefined || own === undefined) return own ?? state
    // Two nodes may both be leaders, and the system-specific picture may know only one of them.
    const { isLeader, term } = state.isLeader ? state : own
    return { ...state, ...own, isLeader, term, holds: [...(own.holds ?? []), ...(state.holds ?? [])] }
  }

  copy(): PartPicture {
    return new PartPicture(this.own?.copy(), this.#state?.copy())
  }
}

export const pictureOf = ({ picture, state }: Pick<System, "picture" | "state">, context: PictureContext) =>
  // For most systems, the state picture is the only picture.
  new PartPicture(picture?.(context), state === picture ? undefined : state?.(context))
