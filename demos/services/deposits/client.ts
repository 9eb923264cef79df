/** A client that retries a deposit after a timeout or a network error. */
export default () => ({
  async deposit(amount: number, id: string) {
    for (let attempt = 1; ; attempt++) {
      try {
        const response = await fetch("http://server:3000/deposit", {
          method: "POST",
          headers: { "idempotency-key": id },
          body: JSON.stringify({ amount }),
          signal: AbortSignal.timeout(500),
        })
        return await response.json()
      } catch (error) {
        if (attempt === 3) throw error
      }
    }
  },
})
