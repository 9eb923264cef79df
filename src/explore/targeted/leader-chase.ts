/**
 * Pursuit: whoever leads is taken away, and so is who leads after it. What people took years to find in protocols needs several
 * changes of hands at the right moments (Raft's Figure 8 needs four), and only a run under way says when and where they are.
 *
 * Where somebody leads there are three ways. One takes away those who have just come to lead, each as it comes. One restarts all others too, so that they know only what
 * they have synced. And one makes histories fork: whoever leads is cut off from the other nodes as soon as somebody asks it for something,
 * so it alone knows of it, and comes back when the next one is cut off. Where nobody leads, whoever is asked for something is taken away for as long
 * as somebody waits: patience, leases and tries of others end meanwhile.
 */

import { type Input, Run, type Scenario, type StormMode, turningPointsOf, withinBudget } from "#run"
import { type Entry, type Keep, Kind } from "#sim"
import type { Fault } from "#world"
import { participantsOf, drawAbsence, removeAndRestartOthers, rolesOf, makeUnavailable } from "./correlated.ts"
import type { Prng } from "./random.ts"

/** How long after it has come to lead a node is struck at most, in microseconds: before others know, or when all is well again. */
const delays = [2000, 30_000, 300_000]

/** Tells of each entry whether somebody leads by it; where nobody ever leads, any turning point counts. */
const leaderDetector = ({ scenario, input, cast, parts }: Run): ((entry: Entry) => boolean) => {
  const isTurningPoint = turningPointsOf({ scenario, input, world: { nodes: cast } })
  const pictures = new Map(
    parts.map(({ as, system, parameters }) => [
      as,
      (system.picture ?? system.state)?.({
        name: (node) => cast[node]?.id ?? "",
        isClient: (node) => cast[node]?.client === true,
        parameters,
      }),
    ]),
  )
  return (entry) => {
    const picture = pictures.get(cast[entry.node]?.part ?? "")
    picture?.see(entry)
    return isTurningPoint(entry) && picture?.node(entry.node)?.isLeader !== false
  }
}

/** What a node does for whoever has asked it: something arrives, is durable, or leaves it. */
const requestWork = new Set<number>([Kind.deliver, Kind.sync, Kind.send])

/** A way to pursue. */
export interface Chase {
  /** Whether it strikes after an entry. */
  readonly isTrigger: (entry: Entry) => boolean
  /** What happens next, under this name. */
  readonly nextFaults: (id: string) => readonly Fault[]
}

/** Strikes when somebody has come to lead, within so many microseconds. */
const whenLeading = (
  run: Run,
  within: () => number,
  blows: (leader: string, at: number, id: string) => readonly Fault[],
): Chase => {
  const leads = leaderDetector(run)
  let leader = ""
  let struckAt = 0
  return {
    isTrigger: (entry) => {
      // What follows from a strike comes before the next one.
      if (!leads(entry) || entry.at < struckAt) return false
      leader = run.cast[entry.node]?.id ?? ""
      return true
    },
    nextFaults: (id) => {
      struckAt = run.now + 1 + within()
      return blows(leader, struckAt, id)
    },
  }
}

const replaceLeaders = (run: Run, dice: Prng): Chase => {
  const cast = participantsOf(run.cast, run.input)
  // Swarm style: in half of the runs the same befalls each of them.
  const always = dice.below(2) === 0 ? drawAbsence(dice) : undefined
  return whenLeading(
    run,
    () => dice.below(dice.pick(delays)) * cast.pace,
    (target, at, id) => makeUnavailable({ id, target, at }, always ?? drawAbsence(dice), cast, dice),
  )
}

/** Two nodes do not hear each other from the first strike on: who leads one of them may be unknown to the other. */
const restartOthers = (run: Run, dice: Prng): Chase => {
  const cast = participantsOf(run.cast, run.input)
  const one = dice.pick(cast.nodes)
  const others = cast.nodes.filter((each) => each !== one)
  let deaf = others.length < 2 ? [] : [`${one}|${dice.pick(others)}`]
  return whenLeading(
    run,
    () => dice.below(2000) * cast.pace,
    (leader, at, id) => {
      const lasts = run.input.calmAt - at
      const cut = deaf.map((target): Fault => ({ id: "deaf", kind: "partition", target, at, for: lasts }))
      deaf = []
      return [...cut, ...removeAndRestartOthers([leader], cast.nodes, at, `${id}n`, cast, dice)]
    },
  )
}

/** Cuts off whoever leads when it is asked for something, and brings back who was cut off before. */
const forkHistories = (run: Run, dice: Prng): Chase => {
  const { nodes, clients } = participantsOf(run.cast, run.input)
  const leads = leaderDetector(run)
  let leader = -1
  let asker = ""
  let last: string | undefined
  return {
    isTrigger: (entry) => {
      if (leads(entry)) leader = entry.node
      const from = run.cast[entry.node]
      if (leader < 0 || entry.kind !== Kind.send || entry.peer !== leader || from?.client !== true) return false
      asker = from.id
      return true
    },
    nextFaults: (id) => {
      if (last !== undefined) run.heal(last)
      last = id
      const target = run.cast[leader]?.id ?? ""
      leader = -1
      // Whoever has asked goes along with it, or everybody can still ask everybody.
      const goesAlong = dice.below(2) === 0
      const side = goesAlong ? [target, asker] : [target]
      const others = [...nodes, ...(goesAlong ? clients : [])].filter((each) => !side.includes(each))
      // Once the other one is back: they are not away together.
      const at = run.now + 2
      const lasts = run.input.calmAt - at
      return others.length === 0 || lasts <= 0
        ? []
        : [{ id, kind: "partition", target: `${side.join("+")}|${others.join("+")}`, at, for: lasts }]
    },
  }
}

/** So many steps for others at most are let pass before the first that is struck; twice as many before each further one. */
const maxInitialSkips = 12

/** Strikes a node while it does something for somebody, until just after one of those who wait has had enough. */
const outlastTimeout = (run: Run, dice: Prng): Chase => {
  const cast = participantsOf(run.cast, run.input)
  let asked = -1
  let until = 0
  let mostSpared = maxInitialSkips
  let spared = dice.below(mostSpared)
  return {
    isTrigger: ({ at, kind, node }) => {
      if (at < until || !requestWork.has(kind) || run.cast[node]?.client !== false || spared-- > 0) return false
      asked = node
      return true
    },
    nextFaults: (id) => {
      const at = run.now + 1
      const waits = run.world.simulation.waitsBeside(asked).filter((each) => each > at && each < run.input.calmAt)
      const end = waits.length === 0 ? at : dice.pick(waits)
      until = end + 1 + dice.below(Math.ceil((end - at) / 4) + 1000)
      mostSpared *= 2
      spared = dice.below(mostSpared)
      const absence = makeUnavailable({ id, target: run.cast[asked]?.id ?? "", at }, drawAbsence(dice), cast, dice)
      return absence.map((fault) => ({ ...fault, for: until - at }))
    },
  }
}

/** Whether anything ever changes hands in a scenario, as its systems see it. */
export const hasLeader = ({ parts }: Scenario): boolean =>
  Object.values(parts).some(({ system }) => system.isTurningPoint !== undefined)

const anyChase = (run: Run, dice: Prng): Chase =>
  dice.pick(hasLeader(run.scenario) ? [replaceLeaders, forkHistories, restartOthers] : [outlastTimeout])(run, dice)

/** Plays an input up to its calm, and strikes as it goes; the faults are part of the input of the run that it returns. */
export const runChase = (
  scenario: Scenario,
  input: Input,
  mode: StormMode,
  keep: Keep,
  dice: Prng,
  chase = anyChase,
): Run => {
  const run = new Run(scenario, input, { keep, digest: false, figures: false, toleratedOnly: true })
  const { isTrigger, nextFaults } = chase(run, dice)
  let isDue = false
  run.awaits = (entry) => {
    if (entry.at >= input.calmAt || !isTrigger(entry)) return false
    isDue = true
    return true
  }
  for (let nth = 0; !run.ended && run.now < input.calmAt; ) {
    run.advance(input.calmAt)
    if (!isDue) continue
    isDue = false
    const more = nextFaults(`p${nth++}`).filter(({ at }) => at < input.calmAt)
    const faults = withinBudget(run.parts, { ...run.input, faults: [...run.input.faults, ...more] }, mode)
    for (const fault of more.filter((each) => faults.includes(each))) run.inject(fault)
  }
  return run
}

/**
 * One long outage, and nothing else. Pursuits strike again and again, and only those who lead; but some flaws show only once everybody has
 * given up on a node, or while a leader that was replaced long ago is still asked.
 */

/** It begins within this share of the time before the calm, and lasts until then. */
const outageStartShare = 1 / 4

/**
 * Takes away a node of some role, each role as often as another. Any of them goes down; or, mostly, the one that has answered a client last is
 * cut off from the other nodes, who may replace it, while all clients reach it. Its clock is then set back as far as its design
 * tolerates, so that it sees no lease end by the time of day.
 */
export const longOutage = (run: Run, dice: Prng): Chase => {
  const { calmAt } = run.input
  const peers = dice.pick(rolesOf(run.parts))
  let from = dice.below(Math.ceil(calmAt * outageStartShare))
  let asked: (typeof peers)[number] | undefined
  return {
    isTrigger: ({ at, kind, node, peer }) => {
      if (kind === Kind.send && run.cast[peer]?.client)
        asked = peers.find(({ id }) => id === run.cast[node]?.id) ?? asked
      return at >= from
    },
    nextFaults: (id): readonly Fault[] => {
      from = calmAt
      const at = run.now + 1
      const base = { id, at, for: calmAt - at }
      if (asked === undefined || peers.length === 1 || dice.below(4) === 0) {
        return [{ ...base, kind: "crash", target: dice.pick(peers).id }]
      }
      const { id: target, part } = asked
      const others = participantsOf(run.cast, run.input).nodes.filter((each) => each !== target)
      const cut: Fault = { ...base, kind: "partition", target: `${target}|${others.join("+")}` }
      const { jump } = part.system.tolerates(part.parameters, part.design)
      return jump === 0 ? [cut] : [cut, { id: `${id}j`, kind: "jump", target, at, value: -jump }]
    },
  }
}
