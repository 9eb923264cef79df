/** The options of `postgres` mean what their documentation says, or are refused. */
import { describe, expect, it } from "vitest"
import { postgres } from "#platform/postgres"
import { Kind } from "#simulator/kernel"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { simulate, systemOf } from "../node/node.fixtures.ts"

const client = () => ({ call: () => {} })

it.each([-1, 0, 65_536])("refuses the port %i", (port) => {
  expect(() => postgres({ port })).toThrow("port")
})

it("refuses a promotable replica that would take over a host name on another port", () => {
  const withReplica = (hosts: readonly string[], promotable: boolean) => () =>
    systemOf({ db: postgres({ hosts, port: 6000 }), copy: postgres({ replicaOf: "db", promotable }) }, client)
  expect(withReplica(["primary"], true)).toThrow(
    "nodes.copy takes over the hosts of db after a promotion; give it the same port, 6000",
  )
  expect(withReplica(["primary"], false)).not.toThrow()
  expect(withReplica([], true)).not.toThrow()
})

describe.skipIf(findPostgres() === undefined)("watch", () => {
  const watched = async (rows: string) => {
    const { trace } = await simulate(systemOf({ db: postgres({ watch: { rows } }) }, client), [""])
    return [...trace].find(({ kind }) => kind === Kind.fact)?.value
  }

  it("keeps the digits of an integer that a number would round", async () => {
    expect(
      await watched("SELECT 9007199254740993 AS id, 9007199254740991 AS safe, 1.50 AS price, 1e30::float8 AS far;"),
    ).toMatchObject({
      value: [{ id: "9007199254740993", safe: 9007199254740991, price: 1.5, far: 1e30 }],
    })
  })

  it("refuses 2 columns with one name, even before there is a row", () =>
    expect(watched("SELECT sum(1), sum(2) HAVING false")).rejects.toThrow('watch.rows has several columns named "sum"'))
})
