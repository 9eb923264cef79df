/** `--otlp URL` exports a run to an OpenTelemetry collector as traces and metrics, over OTLP/HTTP. */
import * as Effect from "effect/Effect"
import * as FetchHttpClient from "effect/http/FetchHttpClient"
import * as HttpClient from "effect/http/HttpClient"
import * as HttpClientRequest from "effect/http/HttpClientRequest"
import * as OtlpSerialization from "effect/observability/OtlpSerialization"
import { telemetryOf } from "#report"
import type { RunResult } from "#run"
import { note, refuse } from "../usage.ts"

/** Posts to `/v1/traces` and `/v1/metrics` below `url`. Fails with a `UsageError` if the collector is unreachable or returns an error. */
export const sendTelemetry = Effect.fnUntraced(
  function* (result: RunResult, url: string) {
    const { traces, metrics } = telemetryOf(result, Date.now())
    const serialization = yield* OtlpSerialization.OtlpSerialization
    const client = HttpClient.filterStatusOk(yield* HttpClient.HttpClient)
    const base = url.replace(/\/+$/, "")
    const send = (signal: string, body: ReturnType<typeof serialization.traces>) =>
      client.execute(HttpClientRequest.setBody(HttpClientRequest.post(`${base}/v1/${signal}`), body))
    yield* send("traces", serialization.traces(traces))
    yield* send("metrics", serialization.metrics(metrics))
    const spans = traces.resourceSpans.reduce((sum, { scopeSpans: [scope] }) => sum + (scope?.spans.length ?? 0), 0)
    yield* note(`sent ${spans} spans and the metrics of ${metrics.resourceMetrics.length} services to ${base}`)
  },
  (effect, _, url) =>
    effect.pipe(
      Effect.catchTag("HttpClientError", ({ reason }) =>
        refuse(
          "response" in reason && reason.response !== undefined
            ? `--otlp ${url} returned HTTP ${reason.response.status} for ${reason.request.url}`
            : `--otlp ${url} is unreachable; a collector usually listens at http://HOST:4318`,
        ),
      ),
      Effect.provide([OtlpSerialization.layerProtobuf, FetchHttpClient.layer]),
    ),
)
