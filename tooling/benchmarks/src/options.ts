import { parseArgs } from 'node:util'
import { type Row, rows } from './rows.ts'

/** What a run measures, and for how long. */
export interface BenchOptions {
  readonly rows: readonly Row[]
  readonly windows: number
  /** Milliseconds of a window. */
  readonly duration: number
  /** Whether each row is warmed up for one second only, and not until its rate is steady. */
  readonly isQuick: boolean
  readonly keys: number
  /** File for the results as JSON. */
  readonly json: string | undefined
  /** Row whose processes are profiled instead of measured. */
  readonly profile: Row | undefined
  /** Another checkout. If it is set, the run compares this checkout with it instead. */
  readonly against: string | undefined
  /** Windows of each checkout in a comparison. */
  readonly pairs: number
  readonly etcd: boolean
}

/** Help text of the command line. */
export const usage = `pnpm bench [options]
  --quick          3 windows of 1 s instead of 5 of 5 s, after 1 s of warm-up instead of 8 to 30 s
  --rows TEXT      only rows whose name contains TEXT, e.g. write-64 (or several texts, separated by commas)
  --keys NUMBER    keys in the map, 1000 to 10000 (default 1000)
  --json FILE      also write the results to FILE as JSON
  --profile ROW    only write CPU profiles of the servers and the client under the load of this row
  --against DIR    compare this checkout with the one in DIR, which must be installed and built: both run in turns,
                   in 20 windows of 1 s each (--quick: 6). Also counts the work per operation of both
  --no-etcd        do not measure etcd, even if it is installed`

/** @throws {Error} with a message for the user, if the arguments are wrong. */
export function parseOptions(args: readonly string[]): BenchOptions {
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== '--'),
    options: {
      quick: { type: 'boolean', default: false },
      rows: { type: 'string' },
      keys: { type: 'string', default: '1000' },
      json: { type: 'string' },
      profile: { type: 'string' },
      against: { type: 'string' },
      'no-etcd': { type: 'boolean', default: false },
    },
  })
  const keys = Number(values.keys)
  if (!Number.isInteger(keys) || keys < 1000 || keys > 10_000)
    throw new Error(`--keys must be an integer from 1000 to 10000, not '${values.keys}'`)

  return {
    rows: chosenRows(values.rows),
    keys,
    json: values.json,
    profile: profiledRow(values.profile),
    against: values.against,
    etcd: !values['no-etcd'],
    ...(values.quick
      ? { windows: 3, duration: 1_000, isQuick: true, pairs: 6 }
      : { windows: 5, duration: 5_000, isQuick: false, pairs: 20 }),
  }
}

function chosenRows(text: string | undefined): readonly Row[] {
  if (text === undefined) return rows

  const parts = text.split(',')
  const chosen = rows.filter(({ id }) => parts.some((part) => id.includes(part)))
  if (chosen.length === 0) throw new Error(`--rows '${text}' matches none of ${rows.map(({ id }) => id).join(', ')}`)

  return chosen
}

function profiledRow(id: string | undefined): Row | undefined {
  if (id === undefined) return undefined

  const row = rows.find((candidate) => candidate.id === id)
  if (row === undefined)
    throw new Error(`--profile must be one of ${rows.map((candidate) => candidate.id).join(', ')}, not '${id}'`)

  return row
}
