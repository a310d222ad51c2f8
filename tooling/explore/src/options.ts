import { parseArgs } from 'node:util'
import { mutants } from '@copycat-tooling/sim/mutants'
import { codesOf, type OwnEvent, ownEvents, type World, worlds } from './worlds.ts'

/** What the command shall do. */
export interface Options {
  readonly worlds: readonly World[]
  /** Most events on a path. */
  readonly depth: number
  /** The search ends after the first depth that ends later. */
  readonly minutes: number
  /** Name of the historical bug that is put back into the core. */
  readonly mutant: string | undefined
  /** Only promises that begin with this text are judged. */
  readonly only: string | undefined
  /** Codes of the events to repeat, instead of a search. */
  readonly steps: readonly string[] | undefined
}

export const usage: string = `pnpm -F explore start [options]

Tries every order of events in small clusters of the real consensus core.

  --world NAME     only this one: ${worlds.map(({ name }) => name).join(', ')}
  --depth N        at most N events on a path
  --minutes M      ends the search of a world after M minutes, with the depth that is under way; 5 if not given
  --mutant NAME    puts a historical bug of the simulator's list back into the core
  --only TEXT      judges only the promises that begin with this text
  --timeout N      at most N time-outs on a path; also --heartbeat, --crash, --wipe, --propose and --change
  --steps 'CODES'  repeats the events of a path that a search has printed; needs --world`

const limits = Object.fromEntries(ownEvents.map((kind) => [kind, { type: 'string' }] as const)) as Record<
  OwnEvent,
  { readonly type: 'string' }
>

const flags = {
  ...limits,
  world: { type: 'string' },
  depth: { type: 'string' },
  minutes: { type: 'string' },
  mutant: { type: 'string' },
  only: { type: 'string' },
  steps: { type: 'string' },
} as const

/** Reads the command line. @throws {Error} whose message explains what is wrong with it. */
export function parseOptions(args: readonly string[]): Options {
  const { values } = parseArgs({ args: args.filter((arg) => arg !== '--'), options: flags })
  const { world, mutant, only, steps } = values
  const chosen = worlds.filter(({ name }) => world === undefined || name === world)
  if (chosen.length === 0) throw new Error(`there is no world '${world!}'`)
  if (mutant !== undefined && !mutants.some(({ name }) => name === mutant)) throw new Error(`there is no mutant '${mutant}'`)
  if (steps !== undefined && world === undefined) throw new Error('--steps needs --world')

  return {
    worlds: chosen.map((one) => ({ ...one, limits: limitsOf(one, values) })),
    depth: positive('depth', values.depth),
    minutes: positive('minutes', values.minutes ?? '5'),
    mutant,
    only,
    steps: steps === undefined ? undefined : codesOf(steps),
  }
}

function limitsOf({ limits: usual }: World, values: Partial<Record<OwnEvent, string>>): World['limits'] {
  const limitOf = (kind: OwnEvent): number => {
    const text = values[kind]
    const limit = Number(text ?? usual[kind])
    if (!Number.isInteger(limit) || limit < 0 || limit > 7)
      throw new Error(`--${kind} must be an integer from 0 to 7, not '${text!}'`)

    return limit
  }
  return Object.fromEntries(ownEvents.map((kind) => [kind, limitOf(kind)])) as World['limits']
}

function positive(name: string, text: string | undefined): number {
  const value = Number(text ?? Infinity)
  if (!(value > 0)) throw new Error(`--${name} must be a number above 0, not '${text!}'`)
  return value
}
