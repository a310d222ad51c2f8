import type { CheckResult } from '../check.ts'
import type { DescribedOperation, Failure } from '../failure.ts'

const maxKeysNamed = 10

/** The verdict in one sentence, and how much was checked. */
export function verdictText(result: CheckResult): string {
  const judged = `${count(result.operations, 'operation')} on ${count(result.partitions, 'key')}, ${count(result.steps, 'step')}`
  if (result.failure !== undefined)
    return `Not linearizable: ${result.failure.model} ${JSON.stringify(result.failure.key)} (${judged}).`
  if (result.undecided === undefined) return `Linearizable (${judged}).`

  const named = result.undecided
    .slice(0, maxKeysNamed)
    .map((key) => JSON.stringify(key))
    .join(', ')
  const more = result.undecided.length > maxKeysNamed ? ` and ${result.undecided.length - maxKeysNamed} more` : ''
  return `Not decided, because maxSteps was reached for ${named}${more} (${judged}).`
}

/** Which operation is impossible, as two sentences. */
export function failureTexts({ prefix, state, blocked, operations }: Failure): readonly [string, string] {
  const place =
    prefix.length === 0
      ? `In the initial state, ${state},`
      : `After ${prefix.length === 1 ? 'operation 1' : `operations 1 to ${prefix.length}`} the state is ${state}, so`
  return [
    `${place} "${blocked.text}" of client ${blocked.client}${timeText(blocked)} is impossible.`,
    `No other order of the ${operations.length} operations of this key gets further.`,
  ]
}

/** When an operation was called and returned, if the recorder was given the times. */
export function timeText({ calledAt, returnedAt }: DescribedOperation): string {
  if (calledAt === undefined) return ''
  return returnedAt === undefined ? ` at ${calledAt} ms` : ` at ${calledAt} to ${returnedAt} ms`
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}
