/** The CPU time of this process so far, in milliseconds. */
export const cpuTimeMillis = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
