/** The scenarios of the `queue` system. */
import type { Scenario } from "#run"
import { brokerCrash } from "./broker-crash.ts"
import { competingConsumers } from "./competing-consumers.ts"
import { directCall } from "./direct-call.ts"
import { duplicateDelivery } from "./duplicate-delivery.ts"
import { poisonMessage } from "./poison-message.ts"
import { slowUpload } from "./slow-upload.ts"
import { queueStorm } from "./storm.ts"
import { uploads } from "./uploads.ts"

export const scenarios: readonly Scenario[] = [
  brokerCrash,
  poisonMessage,
  duplicateDelivery,
  competingConsumers,
  uploads,
  slowUpload,
  directCall,
  queueStorm,
]
