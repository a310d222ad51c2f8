import type { Peers } from './peers.ts'

/** The last resort of a cluster that cannot get its majority back. */
export const recoveryAdvice: string =
  "recover the data from a surviving member's directory with `copycat recover` or recoverBackup() "
  + '(see "Lost majority" in the manual)'

/** What an operator can do if this member reaches no majority of the voters. Empty if it does. */
export function lostMajorityAdvice(peers: Peers): string {
  if (!peers.isListed || peers.reachesMajority) return ''

  // A voter that rejects the secret is running, and has its own advice.
  const missing = peers.missingVoters.map(({ id }) => id)
  if (missing.some((id) => peers.rejectsSecret(id))) return ''

  const restart =
    missing.length === 1
      ? `there is no majority without member ${missing[0]}, so start it again with its data. If it is gone for good`
      : `there is no majority without members ${missing.join(' and ')}, so start them again with their data. `
        + 'If they are gone for good'
  const survivor = peers.voters.find(({ id }) => !missing.includes(id))
  if (peers.voters.length !== 2 || survivor === undefined) return `${restart}, ${recoveryAdvice}`

  // In a partition, the other voter gives the same advice about this one.
  const warning = 'First make sure that it is switched off, because using force on both makes two clusters'
  return `${restart}, remove it with the force option (--force), on member ${survivor.id} only. ${warning}`
}
