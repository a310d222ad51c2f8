/** Shares are computed for at least this many clients, so that early clients leave a guaranteed share for later ones. */
// Decides replicated state.
const minClients = 8

/**
 * How much of a quota one client may use. A quarter of the quota is divided equally among the clients, as a guaranteed minimum.
 * Above that, a client may use half of the quota, minus two thirds of what the other clients use.
 * @param others what all other clients use.
 * @param clients how many clients there are.
 */
// Decides replicated state.
export function fairShare(budget: number, others: number, clients: number): number {
  const guaranteed = budget / 4 / Math.max(minClients, clients)
  return Math.ceil(Math.max(guaranteed, budget / 2 - (2 * others) / 3))
}
