/** Routing by topic only saves time: a subscriber gets every entry that it would have used. */
import * as fc from "fast-check"
import { Events } from "snowglobe"
import { expect, it } from "vitest"
import { always, merge, requests, responses, Subscribers, sends, sentRequests } from "#simulator/kit"
import { run } from "#simulator/run"
import { Kind } from "#simulator/world"
import { scenarioNamed } from "#systems"
import { BrokerApi } from "../../../../src/systems/queue/algorithm/messages.ts"

const kind = fc.constantFrom(Kind.send, Kind.deliver, Kind.fact)
const tag = fc.constantFrom(undefined, "a", "b", "c")
const topics = fc.option(fc.array(fc.record({ kind, tag }), { maxLength: 5 }), { nil: undefined })

it("gives an entry once to each subscriber of its kind or its tag, in the order of the subscriptions", () =>
  fc.assert(
    fc.property(fc.array(topics), kind, tag, (all, entryKind, entryTag) => {
      const subscribers = new Subscribers<number>()
      for (const [nth, own] of all.entries()) subscribers.add(nth, own)
      const wanted = all.flatMap((own, nth) =>
        (own?.some((each) => each.kind === entryKind && [undefined, entryTag].includes(each.tag)) ?? true) ? nth : [],
      )
      expect(subscribers.of(entryKind, entryTag)).toEqual(wanted)
    }),
  ))

it("gives an invariant all events of the streams that name tags, alone and merged with others", () => {
  const streams = [
    requests(BrokerApi, "receive"),
    sentRequests(BrokerApi, "receive"),
    responses(BrokerApi, "receive"),
    merge(responses(BrokerApi), sentRequests(BrokerApi), sends),
  ]
  const seen = streams.map((): unknown[] => [])
  const watching = always("It records its events.", ({ on }) => {
    for (const [nth, stream] of streams.entries()) on(stream, (value) => void seen[nth]?.push(value))
  })
  const known = scenarioNamed("queue/broker-crash")
  const scenario = { ...known, system: { ...known.system, invariants: [{ ...watching, name: "watching" }] } }
  const result = run(scenario, scenario.script(1))
  for (const [nth, stream] of streams.entries()) {
    expect(seen[nth]?.length).toBeGreaterThan(0)
    expect(seen[nth]).toEqual(Events.collect(stream, result))
  }
})
