/// <reference lib="dom" />
/** Saves a copy of the page with the user's changes. The copy includes the simulator, so it works alone. */

import { download } from "./dom.ts"
import { compactInput, type EmbeddedRun, savedResultOf, toScriptJson } from "./embedded-run.ts"
import type { PagePlayback } from "./playback.ts"

const renderCopy = (playback: PagePlayback, question: string): string => {
  const copy = document.documentElement.cloneNode(true) as HTMLElement
  const { scenario, about } = playback.shown
  const { input, scene, explanation } = playback.current
  const { card = "", ...explained } = (!playback.isFix && explanation) || {}
  const embedded: EmbeddedRun = {
    input: compactInput(scenario, input),
    saved: scene.pageRun.result && savedResultOf(scene.pageRun.result),
    from: scene.from,
    about,
    counterexampleTo: scene.pageRun.counterexampleTo,
    load: playback.sent.load,
    ...explained,
  }
  // The copy opens on its question, so it must not show the current frame while it loads.
  const blank = Object.fromEntries(["views", "caption", "still", "moving", "nodes"].map((id) => [id, ""]))
  const contents = { ...blank, "embedded-run": toScriptJson(embedded), card, headline: question }
  for (const [id, html] of Object.entries(contents))
    for (const each of copy.querySelectorAll(`#${id}`)) each.innerHTML = html
  for (const each of copy.querySelectorAll("head script, .sent[hidden], #lesson, #rule, #site, #related")) each.remove()
  for (const name of ["class", "data-step"]) copy.querySelector("body")?.removeAttribute(name)
  copy.querySelector("#screen")?.setAttribute("data-pane", "cluster")
  return `<!doctype html>\n${copy.outerHTML}`
}

/** `question` is the headline that the copy opens with, as HTML. */
export const savePage = (playback: PagePlayback, question: string): void =>
  download(`${playback.shown.scenario.name.replaceAll("/", "-")}.html`, renderCopy(playback, question), "text/html")
