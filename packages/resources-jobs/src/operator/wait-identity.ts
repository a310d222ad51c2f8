/**
 * What tells a wait from the other waits of its job. All answers of operators have its hash as their key, so the queue takes only
 * one, even if the job goes on between the operator's read and the send.
 * @param restarts of the job, whose next run may use the wait's name again.
 * @param awaits the encoded names of the messages that the wait takes. If a deploy changes those, it needs another answer.
 */
export function waitIdentityOf(restarts: number, step: string | undefined, awaits: string | undefined): string {
  return JSON.stringify([restarts, step, awaits])
}
