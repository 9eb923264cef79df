/**
 * Exercise: DNS failover with hysteresis.
 *
 * A service runs in a primary region and a standby region. A DNS server probes the primary about every 100 ms, and directs
 * clients to one of the two. A probe fails if the primary is down, but also if a single message is lost or slow.
 *
 * Every switch is expensive, so the DNS server must not flap between the regions. Hysteresis prevents that: returning to the
 * primary takes more evidence than leaving it did.
 *
 * Your function must keep 4 invariants. They count only the probes since the DNS server last started.
 * - no-early-failover: traffic moves to the standby only if the last 3 probes all failed.
 * - fails-over: traffic is on the standby whenever the last 5 probes all failed.
 * - no-early-failback: traffic returns to the primary only if the last 8 probes all succeeded.
 * - fails-back: traffic is on the primary whenever the last 12 probes all succeeded.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check failover
 */

export type Region = "primary" | "standby"

/** Receives the result of each probe of the primary, in order, and returns the region that gets the traffic from now on. */
export type Monitor = (isHealthy: boolean) => Region

/**
 * Starts the monitor, at first and again after each crash of the DNS server. `initial` is the region that has the traffic at that
 * time. Keep your variables inside this function.
 */
export function startMonitor(initial: Region): Monitor {
  throw new Error("TODO: return a function that chooses a region after each probe")
}
