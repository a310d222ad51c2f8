import { parseArgs } from 'node:util'
import { kindNames } from './fuzz-kind.ts'
import type { KindName } from './fuzz-kind.ts'

/** Options of a run. */
export interface FuzzOptions {
  readonly kinds: readonly KindName[]
  /** Seed of the first input. The next inputs have the next seeds. */
  readonly seed: number
  /** Milliseconds after which the run ends. Missing if only {@link inputs} limits it. */
  readonly time?: number
  /** Number of inputs of each kind after which the run ends. Missing if only {@link time} limits it. */
  readonly inputs?: number
}

/** Help text of the command line. */
export const usage = `pnpm -F fuzz start --minutes N [options]            run many inputs
pnpm -F fuzz start --kind frames|objects --seed S   repeat the input of one seed
  --inputs COUNT          end after COUNT inputs of each kind
  --kind frames|objects   only this kind of inputs (default: both)
  --seed S                seed of the first input (default: random)
exit code: 0 ok, 1 violation, 2 usage, 3 weak run (reported from 100,000 inputs on)`

/** @throws {Error} with a message for the user, if the arguments are wrong. */
export function parseOptions(args: readonly string[]): FuzzOptions {
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== '--'),
    options: { minutes: { type: 'string' }, inputs: { type: 'string' }, kind: { type: 'string' }, seed: { type: 'string' } },
  })
  const { minutes, inputs, kind, seed } = values
  const isRepeat = minutes === undefined && inputs === undefined
  if (isRepeat && (kind === undefined || seed === undefined))
    throw new Error('use --minutes, or use --kind and --seed to repeat one input')

  const chosen = kindNames.find((name) => name === kind)
  if (kind !== undefined && chosen === undefined) throw new Error(`--kind must be one of ${kindNames.join(', ')}, not '${kind}'`)

  return {
    kinds: chosen === undefined ? kindNames : [chosen],
    seed: seed === undefined ? Math.floor(Math.random() * 2 ** 40) : number('seed', seed, 0, true),
    ...(minutes !== undefined && { time: number('minutes', minutes, 0.001, false) * 60_000 }),
    ...(isRepeat && { inputs: 1 }),
    ...(inputs !== undefined && { inputs: number('inputs', inputs, 1, true) }),
  }
}

function number(name: string, text: string, least: number, isInteger: boolean): number {
  const value = Number(text)
  if (text.trim() === '' || !(value >= least) || value > Number.MAX_SAFE_INTEGER || (isInteger && !Number.isInteger(value))) {
    throw new Error(`--${name} must be ${isInteger ? 'an integer' : 'a number'} from ${least}, not '${text}'`)
  }

  return value
}
