import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import type { Begin, End, Input, Workload } from './journal.ts'

/** A call from a journal. It has no end if its process was killed. */
export interface Call extends Begin {
  readonly end: End | undefined
}

/** Porcupine's structure `Operation`, as Go reads it from JSON. */
export interface Operation {
  /** Only the row in Porcupine's picture. */
  readonly ClientId: number
  readonly Input: Input
  readonly Call: number
  readonly Output: { readonly Values: readonly number[] } | { readonly Unknown: true }
  readonly Return: number
}

/** The `Return` of a call with an unknown outcome. It may take effect at any later time, or after everything else: never. */
export const never: number = Number.MAX_SAFE_INTEGER

/** Calls that later answers depend on, even if they had no answer themselves. */
const changes: ReadonlySet<Input['Op']> = new Set(['put', 'compareAndSet', 'transfer', 'add'])

/** The calls of all journals in a folder, in the order in which they began. */
export function readCalls(folder: string): Call[] {
  return readdirSync(folder)
    .flatMap((name) => callsOf(readFileSync(path.join(folder, name), 'utf8')))
    .sort((a, b) => a.time - b.time)
}

function callsOf(journal: string): Call[] {
  // What follows the last line break is empty, or a line that a kill has cut short.
  const lines = journal
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Begin | End)
  const ends = new Map(lines.filter((line) => 'outcome' in line).map((end) => [end.id, end]))
  return lines.filter((line) => 'input' in line).map((begin) => ({ ...begin, end: ends.get(begin.id) }))
}

/**
 * The history of a workload. Calls that Copycat has reported as not applied are left out: if one took effect all the same, the
 * checker finds an answer that nothing explains.
 * @param calls in the order in which they began.
 */
export function historyOf(calls: readonly Call[], workload: Workload): Operation[] {
  /** For each key, until when each row of the picture is taken. */
  const rowsOfKey = new Map<string, number[]>()
  return calls.flatMap(({ workload: own, input, time, end }) => {
    const isAnswered = end?.outcome === 'answered'
    if (own !== workload || end?.outcome === 'not-applied' || !(isAnswered || changes.has(input.Op))) return []

    const rows = rowsOfKey.get(input.Key) ?? []
    rowsOfKey.set(input.Key, rows)

    const free = rows.findIndex((until) => until < time)
    const row = free < 0 ? rows.length : free
    rows[row] = isAnswered ? end.time : never
    const output = isAnswered ? { Values: end.values } : ({ Unknown: true } as const)
    return [{ ClientId: row, Input: input, Call: time, Output: output, Return: rows[row] }]
  })
}
