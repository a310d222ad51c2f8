/** The main loop of BullMQ's `Worker` makes its lock tokens from the worker's UUID and a counter. */
const countedToken = /^[\da-f-]{36}:(\d{1,15})$/

/** The counter in a token of a worker's main loop. Undefined for a token of any other form. */
export function counterOf(token: string): number | undefined {
  const digits = countedToken.exec(token)?.[1]
  return digits === undefined ? undefined : Number(digits)
}

/** The token with which the main loop will ask for its next job. Undefined if `token` did not come from there. */
export function tokenAfter(token: string): string | undefined {
  const counter = counterOf(token)
  return counter === undefined ? undefined : token.slice(0, token.indexOf(':') + 1) + String(counter + 1)
}
