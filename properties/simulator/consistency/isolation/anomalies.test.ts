/** Tests the exact anomalies, with their counts, that the checker finds in small histories. */
import { describe, expect, it } from "vitest"
import { type AnomalyName, checkTransactions } from "#consistency"
import { atOnce, inTurn, recorded } from "./shorthand.ts"

const namesOf = (history: Parameters<typeof checkTransactions>[0]): readonly AnomalyName[] =>
  checkTransactions(history)
    .anomalies.map(({ name }) => name)
    .sort()

type Row = readonly [fact: string, texts: readonly string[], names: readonly AnomalyName[]]

const concurrent: readonly Row[] = [
  ["a growing list has no anomaly", ["0:ok:ax1", "1:ok:ax2", "2:ok:rx", "3:ok:rx1", "4:ok:rx12"], []],

  ["an aborted append that is read twice is reported once", ["0:fail:ax1", "1:ok:rx1", "2:ok:rx1"], ["G1a"]],
  [
    "an aborted append is found in a read that is out of order",
    ["0:fail:ax9", "1:ok:ax1", "2:ok:ax2", "3:ok:rx12", "4:ok:rx9", "5:ok:rx9"],
    ["G1a", "incompatible-order"],
  ],
  [
    "another transaction may append the element of an aborted one",
    ["0:fail:ax1ax3", "1:ok:ax2ax3ax4", "2:ok:ry", "3:ok:ay1"],
    [],
  ],
  [
    "an aborted transaction is in no cycle",
    ["0:fail:ax1ay2", "1:ok:ax2ay1", "2:ok:rx12ry12"],
    ["G1a", "G1a", "dirty-update"],
  ],
  [
    "each dirty update is reported",
    ["0:fail:ax1ax3", "1:ok:ax2ax4", "2:ok:rx1234"],
    ["G1a", "G1a", "dirty-update", "dirty-update"],
  ],
  [
    "only the first update after an aborted append is reported",
    ["0:fail:ax1", "1:ok:ax2", "2:ok:ax3", "3:ok:rx123"],
    ["G1a", "dirty-update"],
  ],
  ["an append with an unknown outcome is not a dirty update", ["0:fail:ax1", "1:info:ax2", "2:ok:rx12"], ["G1a"]],
  ["an append before an aborted one is not a dirty update", ["0:fail:ax2", "1:ok:ax1", "2:ok:rx12"], ["G1a"]],

  ["a garbage element is reported once", ["0:ok:ax1", "1:ok:rx19", "2:ok:rx19"], ["garbage-read"]],
  ["a duplicate element is reported once", ["0:ok:ax1", "1:ok:rx111", "2:ok:rx11"], ["duplicate-elements"]],
  [
    "a duplicate element does not hide the version order",
    ["0:ok:ax1", "1:ok:ax2", "2:ok:rx12", "3:ok:rx111"],
    ["duplicate-elements"],
  ],

  ["an intermediate read is reported once", ["0:ok:ax1ax2", "1:ok:rx1", "2:ok:rx1"], ["G-single", "G1b"]],
  ["a transaction may read its own intermediate state", ["0:ok:ax1rx1ax2", "1:ok:rx12"], []],
  ["an intermediate read proves that its writer committed", ["0:info:ax1ax2", "1:ok:rx1"], ["G-single", "G1b"]],
  ["a read of an aborted append is not an intermediate read", ["0:fail:ax1ax2", "1:ok:rx1"], ["G1a"]],

  [
    "a read that is not a prefix of the longest read is incompatible",
    ["0:ok:ax1", "1:ok:ax2", "2:ok:rx12", "3:ok:rx2"],
    ["incompatible-order"],
  ],
  ["a transaction's appends are read in reverse order", ["0:ok:ax1ax2", "1:ok:rx21"], ["G1b", "incompatible-order"]],
  [
    "a transaction's second append is read without its first",
    ["0:ok:ax1ax2", "1:ok:rx2"],
    ["G-single", "incompatible-order"],
  ],
  [
    "an incompatible read also proves that its writer committed",
    ["0:ok:ax1", "1:ok:ax3", "2:ok:rx13", "3:info:ax2ay1", "4:ok:rx2ry"],
    ["G-single", "fractured-read", "incompatible-order"],
  ],

  [
    "an incompatible read is not the evidence for a cycle",
    ["0:ok:ax1", "1:ok:ax2ax3", "2:ok:rx123", "3:ok:rx2rx12"],
    ["G-single", "G1b", "incompatible-order", "internal"],
  ],

  ["a transaction reads its own earlier reads and appends", ["0:ok:ax1", "1:ok:rx1ax2rx12ax3rx123rx123"], []],
  ["a transaction misses its own append", ["0:ok:ax1rx", "1:ok:ry"], ["internal"]],
  [
    "a transaction misses the first of its two appends",
    ["0:ok:ax1ax2rx2", "1:ok:ry"],
    ["incompatible-order", "internal"],
  ],
  ["a second read loses an element", ["0:ok:ax1", "1:ok:rx1rx"], ["G-single", "internal"]],
  ["a second read reverses the order", ["0:ok:ax1", "1:ok:ax2", "2:ok:rx12rx21"], ["incompatible-order", "internal"]],
  ["a second read gains an element", ["0:ok:ax1", "1:ok:rxrx1"], ["G-single", "internal"]],
  ["a read shows another append after the transaction's own", ["0:ok:ax2", "1:ok:ax1rx12"], ["G1c", "internal"]],
  [
    "a read shows another append between the transaction's read and append",
    ["0:ok:ax1", "1:ok:rxax2rx12"],
    ["G-single", "internal", "lost-update"],
  ],
  ["a transaction reads its own later append", ["0:ok:rx1ax1"], ["future-read"]],
  [
    "a transaction reads its own later append in an incompatible read",
    ["0:ok:ax1", "1:ok:ax2", "2:ok:rx12", "3:ok:rx3ax3"],
    ["future-read", "incompatible-order"],
  ],

  ["two updates of one version lose an update", ["0:ok:rxax1", "1:ok:rxax2", "2:ok:rx12"], ["G-single", "lost-update"]],
  [
    "a blind append between a read and an append is a lost update",
    ["0:ok:ax1", "1:ok:rxax2", "2:ok:rx12"],
    ["G-single", "lost-update"],
  ],
  ["two unread updates of one version lose an update", ["0:ok:rxax1", "1:ok:rxax2"], ["G2", "lost-update"]],
  [
    "many updates of one version are reported once",
    ["0:ok:rxax1", "1:ok:rxax2", "2:ok:rxax3", "3:ok:rxax4"],
    ["G2", "lost-update"],
  ],
  [
    "an unread update of an overwritten version is a lost update",
    ["0:ok:ax1", "1:ok:rxax2", "2:ok:rx1"],
    ["G-single", "lost-update"],
  ],
  ["unread updates of two different versions lose nothing", ["0:fail:ax1", "1:ok:rxax2", "2:ok:rx1ax3"], ["G1a", "G2"]],
  ["two appends of one transaction lose nothing", ["0:ok:rxax1ax2", "1:ok:rx12"], []],
  ["an append before the read is not an update", ["0:ok:ax1rx1", "1:ok:ax2rx12"], []],
  ["updates of the latest version lose nothing", ["0:ok:ax1", "1:ok:rx1ax2", "2:ok:rx12ax3", "3:ok:rx123"], []],
  [
    "an update after an incompatible read is ignored",
    ["0:ok:ax1", "1:ok:ax2", "2:ok:rx12", "3:ok:rx2ax3", "4:ok:rx2ax4"],
    ["incompatible-order"],
  ],

  ["a read of half a transaction is fractured", ["0:ok:ax1ay1", "1:ok:rx1ry"], ["G-single", "fractured-read"]],
  ["a read is fractured whichever half is read first", ["0:ok:ax1ay1", "1:ok:ryrx1"], ["G-single", "fractured-read"]],
  [
    "a read is fractured even if the other half is read later",
    ["0:ok:ax1ay1", "1:ok:rx1ryry1"],
    ["G-single", "fractured-read", "internal"],
  ],
  [
    "a read is fractured if the reader has more steps than the writer",
    ["0:ok:ax1ay1", "1:ok:rx1rtrury"],
    ["G-single", "fractured-read"],
  ],
  [
    "a read is fractured if the writer has more steps than the reader",
    ["0:ok:at1au1av1ax1ay1", "1:ok:rx1ry"],
    ["G-single", "fractured-read"],
  ],
  [
    "a partial read of an overwritten transaction is not fractured",
    ["0:ok:ax1ay1", "1:ok:ax2", "2:ok:rx12ry"],
    ["G-single"],
  ],
  ["a partial read of an aborted transaction is not fractured", ["0:fail:ax1ay1", "1:ok:rx1ry"], ["G1a"]],
  ["a transaction may read part of its own appends", ["0:ok:ryrxax1rx1ay1", "1:ok:rx1ry1"], []],

  ["an element with two writers creates no dependency", ["0:ok:ax1ay1", "1:ok:ax1", "2:ok:rx1ry", "3:ok:rx1"], []],
  ["an element with two writers is not an intermediate read", ["0:ok:ax1ax2", "1:ok:ax1", "2:ok:rx1"], []],
  ["an element with two writers is not a dirty update", ["0:fail:ax1", "1:ok:ax2", "2:ok:ax2", "3:ok:rx12"], ["G1a"]],
  ["an element with two writers may be read twice", ["0:ok:ax1", "1:ok:ax1", "2:ok:rx11"], []],
  ["an element that one transaction appends twice is not a future read", ["0:ok:ax1rx1ax1", "1:ok:ry"], []],
  ["a missing element with two writers is not a fractured read", ["0:ok:ax1ay1", "1:ok:ay1", "2:ok:rx1ry"], []],
  [
    "an element with two writers is not the evidence for a cycle",
    ["0:ok:ax1ax2rx112", "1:ok:rx", "2:ok:ax1", "3:ok:rx1rx112"],
    ["G-single", "internal"],
  ],
  ["an element with two writers is not a lost update", ["0:ok:rxax1", "1:ok:ax1", "2:ok:rxax2", "3:ok:rx2"], []],
]

const successive: readonly Row[] = [
  ["a stale read contradicts real time", ["0:ok:ax1", "1:ok:rx"], ["G-single-realtime"]],
  ["a stale read of the session's own append contradicts session order", ["0:ok:ax1", "0:ok:rx"], ["G-single-process"]],
  ["a read before the append was called contradicts real time", ["0:ok:rx1", "1:ok:ax1"], ["G1c-realtime"]],
  ["a version order may contradict real time", ["0:ok:ax1", "1:ok:ax2", "2:ok:rx21"], ["G0-realtime"]],
  ["a version order may contradict session order", ["0:ok:ax1", "0:ok:ax2", "2:ok:rx21"], ["G0-process"]],
  ["a transaction without a response precedes no other", ["0:info:ax1", "0:ok:rx", "1:ok:rx1"], []],
  ["a transaction without a response still follows its call", ["0:ok:rx1", "1:info:ax1"], ["G1c-realtime"]],
  [
    "session order continues past a transaction without a response",
    ["0:ok:ax1", "0:info:ay1", "0:ok:rx"],
    ["G-single-process"],
  ],
  [
    "an unread append still takes effect before it returns",
    ["0:ok:ax1", "1:ok:rx1", "2:ok:ax2", "3:ok:ax3", "4:ok:rx1"],
    ["G-single-realtime"],
  ],
]

const chain = ["3:ok:ay1ap1", "4:ok:rp1aq1", "5:ok:rq1as1", "6:ok:rs1at1"]
const knots: readonly Row[] = [
  [
    "with one rw edge that is more severe than a shorter one with two",
    ["0:ok:ax1", "1:ok:rx1ryrt1", "2:ok:ry1rx", ...chain],
    ["G-single"],
  ],
  [
    "of session order in addition to one of data dependencies",
    ["0:ok:rxaz3", "2:ok:ax1az2", "0:ok:az1", "3:ok:rz123"],
    ["G-single", "G0-process"],
  ],
]

describe("a history", () => {
  it.each(concurrent)("of concurrent transactions: %s: %j", (_, texts, names) => {
    expect(namesOf(atOnce(texts))).toEqual([...names].sort())
  })

  it.each(knots)("with a cycle %s: %j", (_, texts, names) => {
    // All transactions are concurrent, except within a session.
    const called = texts.map((text, place) => texts.findIndex((other) => other[0] === text[0]) < place)
    const history = texts.map((text, place) =>
      recorded(place, text, called[place] ? { calledAt: 9, returnedAt: 10 } : { calledAt: 0, returnedAt: 9 }),
    )
    expect(namesOf(history)).toEqual([...names].sort())
  })

  it.each(successive)("of sequential transactions: %s: %j", (_, texts, names) => {
    expect(namesOf(inTurn(texts))).toEqual([...names].sort())
  })
})
