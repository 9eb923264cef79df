import type { Model, Value } from "../model.ts"
import { type CasRegisterInput, casRegister } from "./cas-register.ts"

export type RegisterInput = Exclude<CasRegisterInput, { readonly _tag: "cas" }>

/** A register for each key. A read returns the value of the latest write. */
export const register = (initial: Value = null): Model<Value, RegisterInput, unknown> => ({
  ...casRegister(initial),
  name: "register",
})
