import type { Call } from './history.ts'
import type { Workload } from './journal.ts'
import type { Judgement } from './porcupine.ts'

/** What is known of a workload after a run. */
export interface Finding {
  readonly workload: Workload
  readonly calls: readonly Call[]
  /** Undefined without the checker. */
  readonly judgement: Judgement | undefined
}

/** The last line of a run, and the exit code that goes with it. */
export interface Verdict {
  readonly text: string
  readonly exitCode: 0 | 1 | 2
}

/** A history with fewer answers shows nothing: an empty one is linearizable too. */
const minAnswers = 20

/** The findings as a table in Markdown. */
export function tableOf(findings: readonly Finding[]): string {
  const rows = findings.map(({ workload, calls, judgement }) => {
    const counts = (['answered', 'not-applied', 'unknown'] as const).map((outcome) => count(calls, outcome))
    return [workload, ...counts.map((number) => number.toLocaleString('en')), describe(judgement)]
  })
  const header = ['history', 'answered', 'not applied', 'unknown', 'Porcupine']
  return [header, ['---', '--:', '--:', '--:', '---'], ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')
}

/**
 * Only a whole run passes whose histories were all checked to their ends.
 * @param trouble why the run ended early.
 */
export function verdictOf(findings: readonly Finding[], trouble: string | undefined): Verdict {
  const names = (test: (finding: Finding) => boolean): string =>
    findings
      .filter(test)
      .map(({ workload }) => workload)
      .join(', ')

  const illegal = names(({ judgement }) => judgement !== undefined && judgement.Illegal.length > 0)
  if (illegal !== '') return { text: `VIOLATION: these histories are not linearizable: ${illegal}`, exitCode: 1 }
  if (trouble !== undefined) return { text: `FAILED: the run ended early: ${trouble}`, exitCode: 1 }

  const thin = names(({ calls }) => count(calls, 'answered') < minAnswers)
  if (thin !== '') return { text: `FAILED: these histories have fewer than ${minAnswers} answered calls: ${thin}`, exitCode: 1 }
  if (findings.some(({ judgement }) => judgement === undefined))
    return { text: 'NOT CHECKED: the checker needs Go 1.18 or newer, which must be able to download Porcupine', exitCode: 2 }

  const open = names(({ judgement }) => judgement!.Unknown.length > 0)
  if (open !== '') return { text: `UNDECIDED: Porcupine ran out of time for: ${open}`, exitCode: 2 }

  return { text: `PASSED: Porcupine ${findings[0]!.judgement!.Version} finds all histories linearizable`, exitCode: 0 }
}

function count(calls: readonly Call[], outcome: string): number {
  return calls.filter(({ end }) => (end?.outcome ?? 'unknown') === outcome).length
}

function describe(judgement: Judgement | undefined): string {
  if (judgement === undefined) return 'not checked'

  const { Ok, Illegal, Unknown } = judgement
  const of = (some: number): string =>
    `${some.toLocaleString('en')} of ${(Ok + Illegal.length + Unknown.length).toLocaleString('en')} keys`
  if (Illegal.length > 0) return `NOT linearizable: ${of(Illegal.length)}`

  return Unknown.length > 0 ? `undecided: ${of(Unknown.length)}` : `linearizable: ${of(Ok)}`
}
