/**
 * The world map: 4 regions (data centres) with their shares of the traffic, and 4 cities with users. Each city is
 * nearest to the region with the same index.
 */
import { type Coordinates, fibreMicrosPerKilometre, type Geography, kilometresBetween } from "#simulator/world"
import type { Parameters } from "./config.ts"

export interface Place extends Coordinates {
  readonly name: string
}

export interface Region extends Place {
  /** The region's normal share of all traffic, in percent. */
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

/** The indexes of the cities that have a name server. */
export const nameServerCities = [0, 2]

const places: Readonly<Record<string, Coordinates>> = Object.fromEntries(
  [...everyRegion, ...everyCity].map(({ name, latitude, longitude }) => [name, { latitude, longitude }]),
)

/** The coordinates of all regions and cities, from which the network derives its latencies. */
export const earth: Geography = { places, microsPerKilometre: fibreMicrosPerKilometre }

const distances = new Map(
  everyCity.map((city) => [
    city.name,
    new Map(everyRegion.map((region) => [region.name, kilometresBetween(city, region)])),
  ]),
)

/** The distance from a city to a region, in kilometres. */
export const distanceOf = (city: string, region: string): number =>
  distances.get(city)?.get(region) ?? Number.MAX_SAFE_INTEGER

export const namesOf = (places: readonly Place[]): string[] => places.map(({ name }) => name)

export const cityAt = (index: number): string => everyCity[index]?.name ?? ""

/** The city of a subnet. A subnet is written `new-york/3`, and a city's resolver has the subnet `new-york`. */
export const cityOf = (subnet: string): string => subnet.split("/")[0] as string

export const regionsOf = ({ regions }: Pick<Parameters, "regions">): readonly Region[] => everyRegion.slice(0, regions)

/** A run has as many cities as regions. */
export const citiesOf = ({ regions }: Pick<Parameters, "regions">): readonly Place[] => everyCity.slice(0, regions)

/** The number of users in each city, in proportion to the traffic share of the nearest region. */
export const populations = (parameters: Parameters): readonly number[] => {
  const shares = regionsOf(parameters).map(({ share }) => share)
  const total = shares.reduce((sum, share) => sum + share, 0)
  // Rounding the running total, and not each share, makes the populations add up to the number of users.
  let cumulativeShare = 0
  let assigned = 0
  return shares.map((share) => {
    cumulativeShare += share
    const population = Math.round((parameters.users * cumulativeShare) / total) - assigned
    assigned += population
    return population
  })
}

/** Keeps the node ids that belong to regions. */
export const regionsAmong = (ids: readonly string[]): readonly string[] =>
  ids.filter((id) => everyRegion.some(({ name }) => name === id))

/** The longest round trip between a city and a region, given that between any 2 places. */
export const longestRoundTrip = (parameters: Parameters, roundTrip: (from: string, to: string) => number): number =>
  Math.max(
    ...citiesOf(parameters).flatMap((city) => regionsOf(parameters).map(({ name }) => roundTrip(city.name, name))),
  )
