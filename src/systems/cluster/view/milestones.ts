/** The milestones that an order can pass, and their captions. journeys.ts decides when an order passes one. */
import { type Milestone, plural } from "#simulator/kit"

/** A milestone with the facts that its caption needs. Times are in milliseconds. */
export type OrderMilestone =
  // The path of every order
  | { readonly _tag: "placed"; readonly city: string }
  /** The customer sends its first request. */
  | { readonly _tag: "requested" }
  | { readonly _tag: "routed"; readonly city: string; readonly region: string }
  | { readonly _tag: "sharded"; readonly shard: string }
  /** One region has the order on disk. */
  | { readonly _tag: "stored"; readonly region: string; readonly confirmsFirst: boolean }
  /** The primary sends the order to another region. */
  | { readonly _tag: "sent" }
  /** A second region has the order on disk. */
  | { readonly _tag: "copied"; readonly shard: string; readonly confirmsFirst: boolean; readonly isAfterFault: boolean }
  | { readonly _tag: "confirmed"; readonly regions: number }
  | { readonly _tag: "failed"; readonly waited: number }
  | { readonly _tag: "delivered" }
  | { readonly _tag: "shown"; readonly views: number }
  // What a fault does to an order that is not safe yet
  | { readonly _tag: "fault"; readonly outage: Outage | undefined }
  /** GeoDNS sends a customer to another region. */
  | { readonly _tag: "moved"; readonly city: string; readonly from: string; readonly to: string }
  | { readonly _tag: "retried" }
  | { readonly _tag: "elected"; readonly region: string; readonly shard: string }
  | { readonly _tag: "lost"; readonly why: string }
  /** The customer of a lost order opens the page "my orders", and then gets its result. */
  | { readonly _tag: "looked" }
  | { readonly _tag: "page"; readonly result: PageResult; readonly waited: number }

export type MilestoneName = OrderMilestone["_tag"]

/** The outage of a whole region. A region that is not down is cut off. */
interface Outage {
  readonly region: string
  readonly isDown: boolean
}

export type PageResult = "fails" | "lists the order" | "lacks the order"

/** A caption without a colour is strong. */
type Caption = Partial<Omit<Milestone, "at">>

const inSeconds = (millis: number): string => `${(millis / 1000).toFixed(1)} s`

type Named<Name extends MilestoneName> = Extract<OrderMilestone, { readonly _tag: Name }>

const captionOfFirstCopy = (id: string, { region, confirmsFirst }: Named<"stored">): Caption => {
  const onTimeline: Caption = { label: `stored in ${region}`, colour: "plain", drop: 3 }
  if (confirmsFirst) return onTimeline
  return { ...onTimeline, sentence: `Only ${region} has ${id} so far, so its shard does not confirm it yet.` }
}

const captionOfSecondCopy = (id: string, { shard, confirmsFirst, isAfterFault }: Named<"copied">): Caption => {
  const onTimeline: Caption = { label: "in 2 regions", colour: "ok" }
  if (isAfterFault) return { ...onTimeline, sentence: `2 regions now have ${id}.` }
  const steps = confirmsFirst ? "confirms it, and then copies it" : "and copies it"
  const sentence = `The primary of ${shard} logs ${id}, ${steps} to the other regions.`
  return { ...onTimeline, sentence, column: 2 }
}

const captionOfFault = (outage: Outage | undefined): Caption => {
  if (outage === undefined)
    return { label: "a fault", colour: "warn", sentence: "A fault begins before the order is safe." }
  const label = `${outage.region} ${outage.isDown ? "goes down" : "is cut off"}`
  return { label, colour: "warn", sentence: `The region ${label}.` }
}

const captionOfPage = (id: string, result: PageResult, waited: number): Caption => {
  const clause = {
    fails: `waits ${inSeconds(waited)} for ${id}, and then fails`,
    "lists the order": `still lists ${id}`,
    "lacks the order": `loads without ${id}`,
  }[result]
  const label = result === "fails" ? "✗ page fails" : "page loads"
  return { label, colour: "bad", sentence: `The customer's page "my orders" ${clause}.` }
}

/** What the timeline and the first minute show when the order `id` passes a milestone. */
export const captionOf = (id: string, milestone: OrderMilestone): Caption => {
  switch (milestone._tag) {
    case "placed":
      return { label: `placed in ${milestone.city}`, colour: "plain", drop: 2 }
    case "requested":
    case "sent":
      return {}
    case "routed": {
      const { city, region } = milestone
      return { sentence: `A customer in ${city} places the order ${id}. GeoDNS picks the region ${region}.`, column: 0 }
    }
    case "sharded":
      return { sentence: `The gateway hashes ${id}, and the hash ring picks its shard, ${milestone.shard}.`, column: 1 }
    case "stored":
      return captionOfFirstCopy(id, milestone)
    case "copied":
      return captionOfSecondCopy(id, milestone)
    case "confirmed": {
      const { regions } = milestone
      const sentence = `The customer reads "${id} is confirmed". The order is on disk in ${plural(regions, "region")}.`
      return { label: "✔ confirmed", colour: regions > 1 ? "ok" : "warn", sentence }
    }
    case "failed": {
      const sentence = `The customer gets no confirmation of ${id}, and gives up after ${inSeconds(milestone.waited)}.`
      return { label: "✗ not confirmed", colour: "warn", sentence }
    }
    case "delivered": {
      const sentence = `The queue delivers ${id} to every region, at least once.`
      return { label: "delivered", colour: "plain", drop: 4, sentence, column: 3 }
    }
    case "shown": {
      const sentence = `In each region, a projection adds ${id} to a view, the page "my orders".`
      return { label: `in ${plural(milestone.views, "view")}`, colour: "ok", drop: 1, sentence, column: 4 }
    }
    case "fault":
      return captionOfFault(milestone.outage)
    case "moved": {
      const { city, from, to } = milestone
      return { sentence: `GeoDNS now sends a customer in ${city} to ${to} instead of ${from}.` }
    }
    case "retried": {
      const sentence = `The customer has no confirmation of ${id}, and retries it.`
      return { label: "retried", colour: "plain", drop: 1, sentence }
    }
    case "elected": {
      const { region, shard } = milestone
      return { label: `${region} takes over`, drop: 1, sentence: `${region} takes over the shard ${shard}.` }
    }
    case "lost":
      return { label: "✗ lost", colour: "bad", sentence: milestone.why }
    case "looked":
      return { sentence: `The customer who has placed ${id} opens the page "my orders".` }
    case "page":
      return captionOfPage(id, milestone.result, milestone.waited)
  }
}
