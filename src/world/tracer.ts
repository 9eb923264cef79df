/**
 * Hooks for distributed tracing, which propagate headers between messages as OpenTelemetry does. `work` is an opaque object that
 * identifies the handling of one incoming message.
 */
export interface Tracer {
  /** Called before an incoming message is handled. `header` is the header that its sender attached. */
  readonly begins: (work: object, message: unknown, operation: string, header: unknown) => void
  /** Called for each message that the work sends, including its response. Returns the header to attach. */
  readonly sends: (work: object, isRequest: boolean) => unknown
  /** Called when a request that the work sent gets a response or times out. */
  readonly isAnswered: (work: object, header: unknown) => void
  /** Called when the handler finishes, with its response, if any. */
  readonly ends: (work: object, answer: unknown) => void
}
