/** Generates the parts of a chapter that come from code: the excerpts, the computed examples, and the lessons and exercises. */
import { readFileSync } from "node:fs"
import { posix } from "node:path"
import { parseSync, Visitor } from "rolldown/utils"
import { lessons } from "#lessons"
import { add, emptyRow, merge, type Row, remove } from "../../../src/systems/dynamo/algorithm/versions.ts"
import { distanceOf, everyRegion } from "../../../src/systems/geodns/algorithm/geography.ts"
import { byDistance } from "../../../src/systems/geodns/algorithm/name-server.ts"
import { placementOf } from "../../../src/systems/ring/algorithm/host.ts"
import { positionOf, ring, ringSize } from "../../../src/systems/ring/algorithm/placement/index.ts"
import { specifications } from "../../project/specifications.fixtures.ts"
import { fenced, table } from "./markdown.ts"

type Sections = Readonly<Record<string, () => string>>

const readIn = (system: string, file: string): string =>
  readFileSync(new URL(`../../../src/systems/${system}/${file}`, import.meta.url), "utf8")

// Excerpts

/** The code of `Class.method`, or of a top-level constant, below a link to its file. Throws if the file has no such name. */
const excerpt = (system: string, file: string, name: string): string => {
  const text = readIn(system, file)
  const found = new Map<string, { readonly start: number; readonly end: number }>()
  const indentAt = (offset: number) => text.slice(text.lastIndexOf("\n", offset) + 1).search(/\S/)
  let className: string | undefined
  new Visitor({
    ClassDeclaration: ({ id }) => {
      className = id?.name
    },
    ClassExpression: ({ id }) => {
      className = id?.name
    },
    MethodDefinition: (node) => found.set(`${className}.${text.slice(node.key.start, node.key.end)}`, node),
    VariableDeclaration: (node) => {
      if (indentAt(node.start) === 0) for (const { id } of node.declarations) if ("name" in id) found.set(id.name, node)
    },
  }).visit(parseSync(file, text).program)
  const node = found.get(name)
  if (node === undefined) throw new Error(`The chapter of ${system} quotes ${name}, which is not in ${file}.`)
  const code = text.slice(node.start, node.end).replaceAll(`\n${" ".repeat(indentAt(node.start))}`, "\n")
  return `[${posix.basename(file)}](${file}):\n\n${fenced(code)}`
}

/** A chapter requests an excerpt with a section such as `<!-- algorithm/raft.ts Raft.mayVote -->`. */
const excerptsOf = (system: string): Sections =>
  Object.fromEntries(
    Array.from(readIn(system, "README.md").matchAll(/<!-- ([^/\s]\S*\.ts) (\S+) -->/g), ([, file = "", name = ""]) => [
      `${file} ${name}`,
      () => excerpt(system, file, name),
    ]),
  )

// Examples

/** On the ring, "eve" moves to s4, and "alice" lies after the last shard. */
const keys = ["alice", "carol", "dave", "eve"]
const shards = ["s1", "s2", "s3", "s4"]
const shardCounts = [3, 4]

const remainders = (): string =>
  table(
    ["Key", "Hash", ...shardCounts.map((count) => `% ${count}`)],
    keys.map((key) => [
      key,
      String(positionOf(key)),
      ...shardCounts.map((count) => `${positionOf(key) % count}: ${placementOf("modulo", count).owner(key)}`),
    ]),
  )

const ringPositions = (): string => {
  const points = [
    ...ring(shards, { vnodes: 1 }).vnodes.map(({ node, position }) => ({ name: `**${node}**`, position })),
    ...keys.map((name) => ({ name, position: positionOf(name) })),
  ].toSorted((one, other) => one.position - other.position)
  const ownersAmong = (count: number) =>
    points.map(({ name }) => (keys.includes(name) ? placementOf("bare-ring", count).owner(name) : ""))
  return table(
    ["Position", ...points.map(({ position }) => `${Math.floor((360 * position) / ringSize)}°`)],
    [
      ["Key or shard", ...points.map(({ name }) => name)],
      ["Owner without s4", ...ownersAmong(3)],
      ["Owner with s4", ...ownersAmong(4)],
    ],
  )
}

const shares = (): string => {
  const rowOf = (vnodes: number) => {
    const { owner } = ring(shards, { vnodes })
    const owners = Array.from({ length: 10_000 }, (_, nth) => owner(`k${nth}`))
    const shareOf = (shard: string) => owners.filter((each) => each === shard).length / owners.length
    return [String(vnodes), ...shards.map((shard) => `${Math.round(100 * shareOf(shard))} %`)]
  }
  return table(["Positions of each shard", ...shards], [1, 100].map(rowOf))
}

const distances = (): string =>
  table(
    ["City", "First choice", "Second", "Third", "Fourth"],
    ["london", "new-york"].map((city) => [
      city,
      ...byDistance(city, everyRegion).map((region) => `${region}, ${Math.round(distanceOf(city, region))} km`),
    ]),
  )

const siblings = (): string => {
  const first = add(emptyRow, { value: 10, node: "n1", counter: 1 })
  const byA = add(remove(first, first.vector), { value: 20, node: "n1", counter: 2 })
  const byB = add(remove(first, first.vector), { value: 30, node: "n2", counter: 1 })
  const rowOf = (title: string, { siblings, vector }: Row) => [
    title,
    siblings.map(({ value, node, counter }) => `${value} (\`${node}:${counter}\`)`).join(", "),
    `\`${JSON.stringify(vector).replaceAll('"', "")}\``,
  ]
  return table(
    ["Row", "Values and dots", "Vector"],
    [
      rowOf("At first", first),
      rowOf("A writes at n1", byA),
      rowOf("B writes at n2", byB),
      rowOf("Merged", merge(byA, byB)),
    ],
  )
}

const examples: Readonly<Record<string, Sections>> = {
  cluster: {
    owners: () => `o1 has the hash ${positionOf("o1")}, which belongs to ${placementOf("ring", 2).owner("o1")}.`,
  },
  ring: { modulo: remainders, ring: ringPositions, shares },
  geodns: { distances },
  dynamo: { siblings },
}

// The end of a chapter

const practice = (system: string, specification: string): string => {
  const own = lessons.filter(({ scenario }) => scenario.startsWith(`${system}/`))
  const exercises = new Set(own.flatMap((lesson) => lesson.exercises ?? []))
  const links = Array.from(exercises, (file) => `[${posix.basename(posix.dirname(file))}](../../../${file})`)
  return [
    `- Take a lesson with \`npx snowglobe lesson NAME\`: ${own.map(({ name }) => `\`${name}\``).join(", ")}.`,
    ...(links.length === 0 ? [] : [`- Solve [an exercise](../../../demos/exercises/README.md): ${links.join(", ")}.`]),
    `- Read [the specification](../../../properties/${specification}), which states the main promises as fast-check properties.`,
  ].join("\n")
}

/** The generators of a chapter's own sections, by name. Only a system with a specification has a chapter. */
export const chapterSections = (system: string): Sections => {
  const specification = specifications.find((each) => each.system === system)
  if (specification === undefined) return {}
  return { ...excerptsOf(system), ...examples[system], practice: () => practice(system, specification.file) }
}
