import { unknownOutput } from '../model.ts'
import type { Model, Scalar, UnknownOutput } from '../model.ts'
import { assign, exactly, exclude, increasingText, narrowTo, someAbove } from './increasing.ts'
import type { Increasing } from './increasing.ts'
import { describeCall, partsText, scalarText } from './text.ts'

/**
 * Operations of a register in which each change has a version: a whole number that the system assigns, larger each time, such as
 * a log index. `null` means that there is no value. Optional fields of an output are not checked when they are absent, so the
 * model also fits systems that return only some of them.
 *
 * | input | output |
 * |---|---|
 * | `{ type: 'get' }` | `{ value?, version? }` |
 * | `{ type: 'set', value }` | `{ version?, previous? }`: the new version and the previous value |
 * | `{ type: 'compareAndSet', expected, value }` | `{ isSet, version? }`: whether it was set, and the version afterwards |
 * | `{ type: 'compareVersionAndSet', expected, value }`: `expected` is a version | `{ isSet, version? }` as above |
 */
export type VersionedRegisterInput =
  | { readonly type: 'get' }
  | { readonly type: 'set'; readonly value: Scalar }
  | { readonly type: 'compareAndSet'; readonly expected: Scalar; readonly value: Scalar }
  | { readonly type: 'compareVersionAndSet'; readonly expected: number; readonly value: Scalar }

export interface VersionedRegisterOutput {
  readonly value?: Scalar
  readonly version?: number
  readonly previous?: Scalar
  readonly isSet?: boolean
}

export interface VersionedRegisterState {
  readonly value: Scalar
  readonly version: Increasing
}

/**
 * A register whose changes have versions.
 * @param initial the value before the first change, and its version. By default there is no value, and the version is 0.
 */
export function versionedRegisterModel(
  initial: { readonly value: Scalar; readonly version: number } = { value: null, version: 0 },
): Model<VersionedRegisterState, VersionedRegisterInput, VersionedRegisterOutput> {
  return {
    name: 'versioned register',
    init: () => ({ value: initial.value, version: exactly(initial.version) }),
    step: stepVersioned,
    key: ({ value, version }) => `${increasingText(version)}: ${scalarText(value)}`,
    isRead: ({ type }, output: Seen) => type === 'get' || (type !== 'set' && output !== unknownOutput && output?.isSet === false),
    describe: describeVersioned,
    stateAfter: versionedAfter,
    // When its own version is unknown, leaving out the operation before it gives a lower bound that is still right.
    overwrites: (input, output: Seen) => input.type === 'set' && (output === unknownOutput || output?.previous === undefined),
  }
}

type State = VersionedRegisterState

/** An output is undefined in histories of operations that return nothing. */
type Seen = VersionedRegisterOutput | undefined | UnknownOutput

function stepVersioned(state: State, input: VersionedRegisterInput, output: Seen): State | undefined {
  const seen = output === unknownOutput ? {} : (output ?? {})
  switch (input.type) {
    case 'get':
      return seen.value === undefined || seen.value === state.value ? withVersion(state, seen.version) : undefined
    case 'set':
      return seen.previous === undefined || seen.previous === state.value ? change(state, input.value, seen.version) : undefined
    case 'compareAndSet': {
      const isSet = state.value === input.expected
      if (seen.isSet !== undefined && seen.isSet !== isSet) return undefined
      return isSet ? change(state, input.value, seen.version) : withVersion(state, seen.version)
    }
    case 'compareVersionAndSet': {
      // With an unknown outcome, assume that it was set. The search also tries the history without this operation.
      const isSet = seen.isSet ?? true
      const version = isSet ? narrowTo(state.version, input.expected) : exclude(state.version, input.expected)
      if (version === undefined) return undefined

      const known = { value: state.value, version }
      return isSet ? change(known, input.value, seen.version) : withVersion(known, seen.version)
    }
  }
}

function withVersion(state: State, seen: number | undefined): State | undefined {
  if (seen === undefined) return state
  const version = narrowTo(state.version, seen)
  return version === undefined ? undefined : { value: state.value, version }
}

function change(state: State, value: Scalar, assigned: number | undefined): State | undefined {
  const version = assigned === undefined ? someAbove(state.version) : assign(state.version, assigned)
  return version === undefined ? undefined : { value, version }
}

function versionedAfter(input: VersionedRegisterInput, output: Seen): State | undefined {
  if (output === unknownOutput || output?.version === undefined) return undefined
  const value = input.type === 'get' ? output.value : input.type === 'set' || output.isSet === true ? input.value : undefined
  return value === undefined ? undefined : { value, version: exactly(output.version) }
}

function describeVersioned(input: VersionedRegisterInput, output: Seen): string {
  const { type } = input
  let call = 'get'
  if (type === 'set') call = `set ${scalarText(input.value)}`
  else if (type !== 'get') call = `${type} ${scalarText(input.expected)}, ${scalarText(input.value)}`

  return describeCall<VersionedRegisterOutput | undefined>(call, output, ({ value, version, previous, isSet } = {}) =>
    partsText(
      value === undefined ? undefined : scalarText(value),
      isSet === undefined ? undefined : isSet ? 'set' : 'not set',
      previous === undefined ? undefined : `before ${scalarText(previous)}`,
      version === undefined ? undefined : `version ${version}`,
    ),
  )
}
