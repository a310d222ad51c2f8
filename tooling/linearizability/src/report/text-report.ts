import type { CheckResult } from '../check.ts'
import type { Failure } from '../failure.ts'
import { failureTexts, timeText, verdictText } from './summary.ts'
import { timeline } from './timeline.ts'
import type { Bar, Lane } from './timeline.ts'

const maxOrderShown = 8

/**
 * A result as text for people: the verdict and, for an illegal history, a timeline with the operations around the impossible one,
 * with one line for each client. The numbers show the longest possible order. The text is ASCII when the texts of the model are.
 */
export function report(result: CheckResult): string {
  if (result.failure === undefined) return `${verdictText(result)}\n`

  const { failure } = result
  const lines = [verdictText(result), ...failureTexts(failure), '', ...timelineLines(failure), '', ...orderLines(failure)]
  return `${lines.join('\n')}\n`
}

function timelineLines(failure: Failure): string[] {
  const { lanes, omitted } = timeline(failure)
  const names = lanes.map(({ client }, at) => (lanes[at - 1]?.client === client ? '' : `client ${client}`))
  const width = Math.max(...names.map((name) => name.length))
  const lines = lanes.flatMap((lane, at) => laneLines(lane, names[at]!.padEnd(width)))
  return omitted === 0 ? lines : [...lines, `(${omitted} other operations of this key are not shown)`]
}

function laneLines({ bars }: Lane, name: string): string[] {
  let line = `${name}  `
  const origin = line.length
  for (const bar of bars) line = line.padEnd(origin + bar.start) + barText(bar)
  const blocked = bars.find(({ isBlocked }) => isBlocked)
  if (blocked === undefined) return [line]

  const marks = '^'.repeat(blocked.end - blocked.start + 1)
  return [line, `${' '.repeat(origin + blocked.start)}${marks} impossible`]
}

function barText({ label, start, end, isOpen }: Bar): string {
  return `[${label.padEnd(end - start - 1, '-')}${isOpen ? '>' : ']'}`
}

function orderLines({ prefix }: Failure): string[] {
  const shown = prefix.slice(-maxOrderShown)
  const skipped = prefix.length - shown.length
  return [
    'The longest possible order of operations:',
    ...(skipped > 0 ? [`  1 to ${skipped} are not shown`] : []),
    ...(prefix.length === 0 ? ['  no operation can come first'] : []),
    ...shown.map((operation, at) => `  ${skipped + at + 1}: client ${operation.client}: ${operation.text}${timeText(operation)}`),
  ]
}
