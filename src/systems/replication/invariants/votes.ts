/** The invariant of votes: a vote counts only in its own epoch, and a node cannot take one back, not even by losing its disk. */
import type { LogPosition } from "#simulator/consistency"
import {
  always,
  type EventOrigin,
  type Explanation,
  entryOf,
  exits,
  facts,
  listed,
  sendsOf,
  type ViolationStep,
  type Watch,
} from "#simulator/kit"
import { Elected, Rebuilt, Recovered } from "../algorithm/facts.ts"
import { RequestVote, Vote } from "../algorithm/messages.ts"
import { logChanges, ObservedLogs } from "./observed-logs.ts"
import { isAtLeast, observeLostDisks, observeQuorums, type Quorum } from "./quorums.ts"

/** Emits each vote when it leaves its node. A candidate votes for itself, and `end` is then where its log ends. */
export const votes = sendsOf(Vote, RequestVote).map(({ to, message }, { node }) => {
  if (message._tag === "Vote")
    return message.granted ? { epoch: message.epoch, candidate: to, end: undefined } : undefined
  return { epoch: message.epoch, candidate: node, end: { epoch: message.lastEpoch, lsn: message.lastLsn } }
})

/**
 * No node can know how a lost disk has voted. So by the time it is rebuilt, every vote that it could have cast must be harmless:
 * either the node follows a primary of that epoch or a later one, or the candidate can no longer win.
 */
export const votesAreBinding = always(
  "A node votes once per epoch, and a vote counts only in its epoch. After a disk loss, it rejoins once its lost votes can elect no primary.",
  ({ on, check, parameters: { nodes = 1 } }) => {
    const quorumOf = observeQuorums(on, nodes)
    const lostDisks = observeLostDisks(on)
    const { logs, losses } = observeLosses(on, lostDisks)
    const [ballots, stops] = [new Ballots(), [] as EventOrigin[]]
    on(exits, (_, at) => void stops.push(at))
    const stopSince = (at: EventOrigin) => stops.findLast(({ node, entry }) => node === at.node && entry > at.entry)

    // 1. A node votes only with an intact disk, and for one candidate in each epoch.
    on(votes, ({ epoch, candidate, end }, at) => {
      if (end !== undefined) ballots.open({ epoch, end, quorum: quorumOf(at.node), at })
      const vote = { epoch, candidate, at }
      const first = ballots.cast(vote)
      check(!lostDisks.has(at.node), () => explainEarlyVote(vote, lostDisks.get(at.node)))
      check(first.candidate === candidate, () => explainSecondVote(first, vote, stopSince(first.at)))
    })

    // 2. A primary has a majority of the votes of its own epoch, whether or not a rival wins that epoch too.
    on(facts(Elected), ({ epoch }, at) => {
      const campaign = ballots.campaignOf(at.node, epoch)
      if (campaign === undefined) return
      const voters = ballots.votersFor(at.node, epoch)
      check(campaign.quorum.isMetBy(voters), () => explainMinority(campaign, voters, at))
    })

    // 3. When a node is rebuilt, no candidate of a later epoch for which its lost disk may have voted can still win.
    on(facts(Rebuilt), (_, at) => {
      const { node } = at
      const [loss, current] = [losses.get(node), logs.of(node).end.epoch]
      if (loss === undefined) return
      for (const campaign of ballots.campaigns) {
        const { epoch, end, quorum } = campaign
        if (epoch <= current || campaign.at.entry > loss.at.entry) continue
        const vote = ballots.voteIn(campaign, node)
        if (vote === undefined && !isAtLeast(end, loss.end)) continue
        const voters = quorum.among(logs.nodes.filter((each) => each === node || isAtLeast(end, logs.of(each).end)))
        check(!quorum.isMetBy(voters), () => explainLostVote(campaign, vote, voters, { loss, current, at }))
      }
      losses.delete(node)
      ballots.releaseAfter(current, node)
    })
  },
)

// Observations

/** A request for votes: where the candidate's log ends, and whose votes it needs. */
interface Campaign {
  readonly epoch: number
  readonly end: LogPosition
  readonly quorum: Quorum
  readonly at: EventOrigin
}

interface CastVote {
  readonly epoch: number
  readonly candidate: string
  readonly at: EventOrigin
}

class Ballots {
  /** The keys of both are `epoch candidate`. */
  readonly #campaigns = new Map<string, Campaign>()
  readonly #voters = new Map<string, Set<string>>()
  /** The vote that binds each node, by epoch. */
  readonly #binding = new Map<string, Map<number, CastVote>>()

  get campaigns(): Iterable<Campaign> {
    return this.#campaigns.values()
  }

  open(campaign: Campaign): void {
    this.#campaigns.set(`${campaign.epoch} ${campaign.at.node}`, campaign)
  }

  /** Returns the node's first vote in that epoch. */
  cast(vote: CastVote): CastVote {
    const { epoch, candidate, at } = vote
    entryOf(this.#voters, `${epoch} ${candidate}`, new Set()).add(at.node)
    return entryOf(entryOf(this.#binding, at.node, new Map()), epoch, vote)
  }

  campaignOf(candidate: string, epoch: number): Campaign | undefined {
    return this.#campaigns.get(`${epoch} ${candidate}`)
  }

  votersFor(candidate: string, epoch: number): readonly string[] {
    return [...(this.#voters.get(`${epoch} ${candidate}`) ?? [])]
  }

  voteIn({ epoch, at }: Campaign, voter: string): CastVote | undefined {
    const vote = this.#binding.get(voter)?.get(epoch)
    return vote?.candidate === at.node ? vote : undefined
  }

  /** Lets a rebuilt node vote again in the later epochs. */
  releaseAfter(current: number, voter: string): void {
    const own = entryOf(this.#binding, voter, new Map())
    for (const epoch of own.keys()) if (epoch > current) own.delete(epoch)
  }
}

/** When a node restarted without its data, and where its log ended before that. */
interface Loss {
  readonly at: EventOrigin
  readonly end: LogPosition
}

const observeLosses = (on: Watch["on"], lostDisks: ReadonlyMap<string, EventOrigin>) => {
  const [logs, losses] = [new ObservedLogs(), new Map<string, Loss>()]
  on(facts(Recovered), (_, at) => {
    if (lostDisks.has(at.node) && !losses.has(at.node)) losses.set(at.node, { at, end: logs.of(at.node).end })
  })
  on(logChanges, (fact, { node }) => logs.update(node, fact))
  return { logs, losses }
}

// Explanations

const stepOf = ({ epoch, candidate, at }: CastVote): ViolationStep => [
  at,
  `${at.node} votes for ${candidate === at.node ? "itself" : candidate} in epoch ${epoch}`,
]

const explainEarlyVote = (vote: CastVote, lostAt: EventOrigin | undefined): Explanation => ({
  because: `${vote.at.node} votes before it has rebuilt its disk`,
  steps: [[lostAt, `${vote.at.node} loses its data`], stepOf(vote)],
})

const explainSecondVote = (first: CastVote, second: CastVote, stop: EventOrigin | undefined): Explanation => ({
  because: `a node has one vote per epoch, but ${first.at.node} votes for both ${first.candidate} and ${second.candidate} in epoch ${first.epoch}`,
  steps: [stepOf(first), [stop, `${first.at.node} restarts, and forgets its vote`], stepOf(second)],
})

const explainMinority = ({ epoch, at: began }: Campaign, voters: readonly string[], at: EventOrigin): Explanation => ({
  because: `${at.node} becomes the primary of epoch ${epoch}, in which it has the votes of only ${listed(voters)}`,
  reason: "a primary lacks a majority of the votes",
  steps: [
    [began, `${at.node} requests votes in epoch ${epoch}`],
    [at, `${at.node} becomes the primary`],
  ],
})

const explainLostVote = (
  { epoch, at: began }: Campaign,
  vote: CastVote | undefined,
  voters: readonly string[],
  { loss, current, at }: { readonly loss: Loss; readonly current: number; readonly at: EventOrigin },
): Explanation => ({
  because:
    `${at.node} is rebuilt in epoch ${current}, but it ${vote ? "has" : "may have"} voted for ${began.node} ` +
    `in epoch ${epoch}, and ${listed(voters)} can still elect ${began.node}`,
  reason: "a forgotten vote can count",
  steps: [
    [began, `${began.node} requests votes in epoch ${epoch}`],
    [vote?.at, `${at.node} votes for ${began.node}`],
    [loss.at, `${at.node} restarts without its votes`],
    [at, `${at.node} counts towards quorums in epoch ${current} again`],
  ],
})
