import { unknownOutput } from '../model.ts'
import type { Model, UnknownOutput } from '../model.ts'
import { assign, none, increasingText, someAbove } from './increasing.ts'
import type { Increasing } from './increasing.ts'
import { describeCall, partsText, scalarText } from './text.ts'

/**
 * Operations of a semaphore with fencing tokens. A token is a whole number that the system assigns to each acquisition, larger
 * each time. Use a new owner name for each acquisition.
 *
 * When the system may release the permits of an owner by itself, for example because a session expires, record that as a
 * `release` of unknown outcome, called at the earliest possible moment.
 *
 * | input | output |
 * |---|---|
 * | `{ type: 'acquire', owner, permits }` waits until enough permits are available | `{ token? }` |
 * | `{ type: 'tryAcquire', owner, permits }` | `{ token? }`, or `null`; always allowed, because others may be waiting |
 * | `{ type: 'release', owner }` | whether the owner held permits |
 * | `{ type: 'resize', permits }` sets the total; owners keep what they hold | `null` |
 * | `{ type: 'available' }` | the number of free permits |
 */
export type SemaphoreInput =
  | { readonly type: 'acquire' | 'tryAcquire'; readonly owner: string; readonly permits: number }
  | { readonly type: 'release'; readonly owner: string }
  | { readonly type: 'resize'; readonly permits: number }
  | { readonly type: 'available' }

export type SemaphoreOutput = { readonly token?: number } | boolean | number | null

export interface SemaphoreState {
  /** Negative while the owners hold more than the total, after it was reduced. */
  readonly available: number
  /** How many permits each owner holds, sorted by owner. */
  readonly held: readonly (readonly [owner: string, permits: number])[]
  /** The last token that was assigned. */
  readonly token: Increasing
}

/** A semaphore that never gives out more permits than it has. @param permits how many permits there are at first. */
export function semaphoreModel(permits: number): Model<SemaphoreState, SemaphoreInput, SemaphoreOutput> {
  const model: Model<SemaphoreState, SemaphoreInput, SemaphoreOutput> = {
    name: 'semaphore',
    init: () => ({ available: permits, held: [], token: none }),
    step: stepSemaphore,
    key: ({ available, held, token }) =>
      `${available} ${held.map(([owner, count]) => `${scalarText(owner)}:${count}`).join(' ')} ${increasingText(token)}`,
    isRead: ({ type }, output) =>
      type === 'available' || (type === 'tryAcquire' && output === null) || (type === 'release' && output === false),
    describe: describeSemaphore,
    // The tokens show the order of the acquisitions.
    simplify: (operations) => ({
      ...operations,
      model,
      maxExceptions: 0,
      turnOf: ({ output }) => {
        const token = tokenOf(output)
        return token === undefined ? undefined : { from: token, to: token }
      },
    }),
  }
  return model
}

function stepSemaphore(
  state: SemaphoreState,
  input: SemaphoreInput,
  output: SemaphoreOutput | UnknownOutput,
): SemaphoreState | undefined {
  const { available, held } = state
  switch (input.type) {
    case 'available':
      return output === unknownOutput || output === Math.max(0, available) ? state : undefined
    case 'resize':
      return { ...state, available: held.reduce((rest, [, permits]) => rest - permits, input.permits) }
    case 'acquire':
      return acquire(state, input.owner, input.permits, output)
    case 'tryAcquire':
      return output === null ? state : acquire(state, input.owner, input.permits, output)
    case 'release': {
      const own = held.find(([owner]) => owner === input.owner)
      if (own === undefined) return output === false ? state : undefined
      if (output === false) return undefined

      const [, permits] = own
      return { ...state, available: available + permits, held: held.filter((each) => each !== own) }
    }
  }
}

function acquire(
  state: SemaphoreState,
  owner: string,
  permits: number,
  output: SemaphoreOutput | UnknownOutput,
): SemaphoreState | undefined {
  if (permits > state.available || state.held.some(([other]) => other === owner)) return undefined

  const seen = tokenOf(output)
  const token = seen === undefined ? someAbove(state.token) : assign(state.token, seen)
  if (token === undefined) return undefined

  const held = [...state.held, [owner, permits] as const].sort(([a], [b]) => (a < b ? -1 : 1))
  return { available: state.available - permits, held, token }
}

function tokenOf(output: SemaphoreOutput | UnknownOutput | undefined): number | undefined {
  return typeof output === 'object' && output !== null ? output.token : undefined
}

function describeSemaphore(input: SemaphoreInput, output: SemaphoreOutput | UnknownOutput): string {
  if (input.type === 'resize') return describeCall(`resize ${input.permits}`, output, () => 'done')

  const permits = input.type === 'acquire' || input.type === 'tryAcquire' ? `, ${input.permits}` : ''
  const call = input.type === 'available' ? 'available' : `${input.type} ${scalarText(input.owner)}${permits}`

  return describeCall(call, output, (seen) => {
    if (seen === null) return 'not acquired'
    if (typeof seen !== 'object') return String(seen)
    return partsText(seen.token === undefined ? undefined : `token ${seen.token}`)
  })
}
