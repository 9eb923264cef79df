/**
 * The articles' four data centres and how the traffic is shared among them (004:433 to 458), and four cities whose people use
 * them: each has one of the four nearest to it.
 */
import { type Coordinates, type Earth, fibreMicrosPerKilometre, kilometresBetween } from "#world"

interface Place extends Coordinates {
  readonly name: string
}

/** A data centre, with its share of the traffic in percent. */
export interface Region extends Place {
  readonly share: number
}

export const everyRegion: readonly Region[] = [
  { name: "us-east", latitude: 38.9, longitude: -77.4, share: 40 },
  { name: "us-west", latitude: 45.8, longitude: -119.7, share: 30 },
  { name: "eu-west", latitude: 53.3, longitude: -6.3, share: 20 },
  { name: "ap-southeast", latitude: 1.3, longitude: 103.8, share: 10 },
]

export const everyCity: readonly Place[] = [
  { name: "new-york", latitude: 40.7, longitude: -74 },
  { name: "los-angeles", latitude: 34.1, longitude: -118.2 },
  { name: "london", latitude: 51.5, longitude: -0.1 },
  { name: "tokyo", latitude: 35.7, longitude: 139.7 },
]

const places: Readonly<Record<string, Coordinates>> = Object.fromEntries(
  [...everyRegion, ...everyCity].map(({ name, latitude, longitude }) => [name, { latitude, longitude }]),
)

/** Where regions and cities lie. */
export const earth: Earth = { places, microsPerKilometre: fibreMicrosPerKilometre }

/** From each city to each region, in kilometres. */
const distances = new Map(
  everyCity.map((city) => [
    city.name,
    new Map(everyRegion.map((region) => [region.name, kilometresBetween(city, region)])),
  ]),
)

export const distanceOf = (city: string, region: string): number =>
  distances.get(city)?.get(region) ?? Number.MAX_SAFE_INTEGER

/** A node's name without the prefix of its part: regions, cities and subnets have plain names. */
export const plain = (id: string): string => id.slice(id.lastIndexOf(".") + 1)

/** The regions of a run. There is a city for each. */
export const regionsOf = ({ regions }: { readonly regions: number }): readonly Region[] => everyRegion.slice(0, regions)

/** Those nodes that are regions. */
export const regionsAmong = (ids: readonly string[]): readonly string[] =>
  ids.filter((id) => everyRegion.some(({ name }) => name === plain(id)))

/** Where the name servers stand, as ordinals of cities. */
export const nameServersIn = [0, 2]

/** The region or city that a node stands in. */
export const standsIn = (id: string): string => {
  const name = plain(id)
  const [, role = "", nth = ""] = /^(\D+)(\d+)$/.exec(name) ?? []
  if (nth === "") return name
  return everyCity[role === "nameserver" ? (nameServersIn[Number(nth) - 1] ?? 0) : Number(nth) - 1]?.name ?? ""
}
