import { unknownOutput } from '../model.ts'
import type { Model, UnknownOutput } from '../model.ts'
import { describeCall, okText } from './text.ts'

/**
 * Operations on one value of a set. The key of an operation names both the set and the value.
 *
 * | input | output |
 * |---|---|
 * | `{ type: 'add' }` | whether the value was added, `false` when the set had it. Absent: not checked |
 * | `{ type: 'remove' }` | whether the value was removed, `false` when the set did not have it. Absent: not checked |
 * | `{ type: 'has' }` | whether the set has the value |
 */
export interface SetMemberInput {
  readonly type: 'add' | 'remove' | 'has'
}

export type SetMemberOutput = boolean | undefined

/** Whether a set has one value. @param isMember whether it has the value at first. */
export function setMemberModel(isMember: boolean = false): Model<boolean, SetMemberInput, SetMemberOutput> {
  return {
    name: 'set member',
    init: () => isMember,
    step: stepSetMember,
    key: (state) => state,
    isRead: (input) => input.type === 'has',
    describe: ({ type }, output) => describeCall(type, output, (value) => (value === undefined ? okText() : String(value))),
    stateAfter: ({ type }, output) => {
      if (type !== 'has') return type === 'add'
      return output === unknownOutput ? undefined : output
    },
    overwrites: (input, output) => input.type !== 'has' && (output === unknownOutput || output === undefined),
  }
}

function stepSetMember(state: boolean, { type }: SetMemberInput, output: SetMemberOutput | UnknownOutput): boolean | undefined {
  const isSeen = output !== unknownOutput && output !== undefined
  if (type === 'has') return isSeen && output !== state ? undefined : state

  const next = type === 'add'
  return isSeen && output !== (next !== state) ? undefined : next
}
