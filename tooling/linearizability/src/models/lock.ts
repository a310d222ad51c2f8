import { unknownOutput } from '../model.ts'
import type { Model, UnknownOutput } from '../model.ts'
import { assign, exactly, none, exclude, increasingText, narrowTo, someAbove } from './increasing.ts'
import type { Increasing } from './increasing.ts'
import { describeCall, partsText, scalarText } from './text.ts'

/**
 * Operations of a lock with fencing tokens. A token is a whole number that the system assigns to each acquisition, larger each
 * time.
 *
 * When the system may release the lock of an owner by itself, for example because a session expires, record that as a `release`
 * of unknown outcome, called at the earliest possible moment.
 *
 * | input | output |
 * |---|---|
 * | `{ type: 'acquire', owner }` waits until the lock is free | `{ token? }` |
 * | `{ type: 'tryAcquire', owner }` | `{ token? }`, or `null` when the lock is held |
 * | `{ type: 'release', owner, token? }`; with a token, only the acquisition with this token | whether it was held |
 * | `{ type: 'holder' }` | `{ owner, token? }`, or `null` when the lock is free |
 */
export type LockInput =
  | { readonly type: 'acquire'; readonly owner: string }
  | { readonly type: 'tryAcquire'; readonly owner: string }
  | { readonly type: 'release'; readonly owner: string; readonly token?: number }
  | { readonly type: 'holder' }

export type LockOutput = { readonly owner?: string; readonly token?: number } | boolean | null

export interface LockState {
  /** Undefined while the lock is free. */
  readonly owner: string | undefined
  /** The last token that was assigned. */
  readonly token: Increasing
}

/** What a step returns if the operation cannot have had its output in this state. */
const illegal = undefined

const isFree = (state: LockState): boolean => state.owner === undefined

/** A lock that one owner holds at a time. It is not reentrant. */
export function lockModel(): Model<LockState, LockInput, LockOutput> {
  return {
    name: 'lock',
    init: () => ({ owner: undefined, token: none }),
    step: stepLock,
    key: ({ owner, token }) => `${owner === undefined ? 'free' : scalarText(owner)} ${increasingText(token)}`,
    isRead: ({ type }, output) =>
      type === 'holder' || (type === 'tryAcquire' && output === null) || (type === 'release' && output === false),
    describe: describeLock,
    stateAfter: lockAfter,
  }
}

function stepLock(state: LockState, input: LockInput, output: LockOutput | UnknownOutput): LockState | undefined {
  switch (input.type) {
    case 'acquire':
      return acquire(state, input.owner, output)
    case 'tryAcquire':
      if (output !== null) return acquire(state, input.owner, output)
      return isFree(state) ? illegal : state
    case 'release':
      return output === false ? failToRelease(state, input.owner, input.token) : release(state, input.owner, input.token)
    case 'holder': {
      if (output === unknownOutput) return state
      if (output === null) return isFree(state) ? state : illegal
      if (isFree(state) || ownerOf(output) !== state.owner) return illegal

      return withToken(state, tokenOf(output))
    }
  }
}

function acquire(state: LockState, owner: string, output: LockOutput | UnknownOutput): LockState | undefined {
  if (!isFree(state)) return illegal

  const seen = tokenOf(output)
  const token = seen === undefined ? someAbove(state.token) : assign(state.token, seen)
  return token === undefined ? illegal : { owner, token }
}

function release(state: LockState, owner: string, token: number | undefined): LockState | undefined {
  if (state.owner !== owner) return illegal

  const held = withToken(state, token)
  return held === undefined ? illegal : { owner: undefined, token: held.token }
}

/** The holder's own release fails only if it names the token of another acquisition, which rules that token out. */
function failToRelease(state: LockState, owner: string, token: number | undefined): LockState | undefined {
  if (state.owner !== owner) return state
  if (token === undefined) return illegal

  const otherToken = exclude(state.token, token)
  return otherToken === undefined ? illegal : { owner, token: otherToken }
}

function withToken(state: LockState, seen: number | undefined): LockState | undefined {
  if (seen === undefined) return state

  const token = narrowTo(state.token, seen)
  if (token === state.token) return state

  return token === undefined ? illegal : { owner: state.owner, token }
}

function lockAfter(input: LockInput, output: LockOutput | UnknownOutput): LockState | undefined {
  const token = tokenOf(output)
  if (token === undefined || input.type === 'release') return undefined

  const owner = input.type === 'holder' ? ownerOf(output) : input.owner
  return owner === undefined ? undefined : { owner, token: exactly(token) }
}

function tokenOf(output: LockOutput | UnknownOutput): number | undefined {
  return typeof output === 'object' && output !== null ? output.token : undefined
}

function ownerOf(output: LockOutput | UnknownOutput): string | undefined {
  return typeof output === 'object' && output !== null ? output.owner : undefined
}

function describeLock(input: LockInput, output: LockOutput | UnknownOutput): string {
  const token = input.type === 'release' && input.token !== undefined ? `, ${input.token}` : ''
  const call = input.type === 'holder' ? 'holder' : `${input.type} ${scalarText(input.owner)}${token}`

  return describeCall(call, output, (seen) => {
    if (seen === null) return input.type === 'holder' ? 'free' : 'not acquired'
    if (typeof seen === 'boolean') return String(seen)

    const owner = seen.owner === undefined ? undefined : scalarText(seen.owner)
    return partsText(owner, seen.token === undefined ? undefined : `token ${seen.token}`)
  })
}
