/** A custom lesson about the register. `npx snowglobe lesson --load demos/guide/lost-write.ts` starts it, and `--prove` verifies it. */
import { type Lesson, violations } from "snowglobe/lessons"
import { oneNode } from "../register.ts"

export { oneNode }

export const lostWrite: Lesson = {
  name: "durability",
  title: "Durability: written, and gone",
  concepts: { durable: "A write is durable once it survives a crash." },
  intro: "A server keeps one value in memory, and serves reads and writes of it.",
  scenario: "register/storm",
  design: { write: "in-memory" },
  faults: "crash:server@1s+100",
  rule: { kind: "safety", text: "A read sees the last acknowledged write.", invariant: "linearizable" },
  questions: [
    {
      prompt: "The server crashes and restarts. Does every read return the latest write?",
      at: "1s",
      reveal: { at: "2s", marks: "✗" },
      measure: violations("linearizable"),
      answers: [
        { text: "yes", value: 0, rightIf: { design: { write: "durable" } }, because: "if it is on disk first" },
        { text: "no", value: 1, because: "a crash erases the memory" },
      ],
    },
  ],
  challenge: {
    setting: "The scripted crash is gone.",
    on: { faults: "none" },
    moments: { "1s": "The clients keep writing and reading.", "1.1s": "A client will soon read the value again." },
    until: "2s",
    control: { when: "with durable writes", design: { write: "durable" } },
    par: "crash:server@1s+100",
    hints: ["Which node loses its memory in a crash?", "Crash server at 1 s, and restart it at 1.1 s."],
  },
  repairs: [
    { text: "acknowledge once it is in memory", design: { write: "in-memory" } },
    { text: "acknowledge once it is on disk", design: { write: "durable" } },
  ],
  trials: [{ text: "the server crashes", faults: "crash:server@1s+100" }],
  takeaway: "Acknowledge a write only after it is on disk, where it survives a crash.",
}
