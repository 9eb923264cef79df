
/** A position on Earth, in degrees north and east. */
export interface Coordinates {
  readonly latitude: number
  readonly longitude: number
}

/** The time that light needs for 1 km of optical fibre, at 2/3 of its speed in a vacuum, in microseconds. */
export const lightInGlass = 5

const earthRadius = 6371
const halfTheEarth = 20_015
const radians = Math.PI / 180

/** The sine of an angle in [-π, π], by its Taylor series. `Math.sin` differs between engines in the last digits. */
const sine = (angle: number): number => {
  let term = angle
  let sum = 0
  for (let k = 1; k < 28; k += 2) {
    sum += term
    term *= -(angle * angle) / ((k + 1) * (k + 2))
  }
  return sum
}

/** The cosine of a latitude. */
const cosine = (angle: number): number => sine(Math.PI / 2 - angle)

/** The great-circle distance in whole kilometres, by the haversine formula. */
export const kilometresBetween = (from: Coordinates, to: Coordinates): number => {
  const north = sine(((to.latitude - from.latitude) * radians) / 2)
  const east = sine(((to.longitude - from.longitude) * radians) / 2)
  const haversine = north * north + cosine(from.latitude * radians) * cosine(to.latitude * radians) * east * east
  // A binary search for the arc avoids the need for an arcsine.
  let least = 0
  let most = halfTheEarth
  while (least < most) {
    const middle = (least + most) >> 1
    const half = sine(middle / (2 * earthRadius))
    if (half * half < haversine) least = middle + 1
    else most = middle
  }
  return least
}
