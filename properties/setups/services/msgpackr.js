import { isNativeAccelerationEnabled, pack, unpack } from "msgpackr"

export default () => ({ call: () => [isNativeAccelerationEnabled, unpack(pack({ id: 1 }))] })
