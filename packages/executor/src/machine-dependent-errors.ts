import { HaltError } from '@copycat/state-machine/runtime'

/** The exact messages of JavaScript engines. An application's own error may mention the same things, and must not match. */
const engineMessages = [
  'Maximum call stack size exceeded',
  '(Array buffer|Buffer) allocation failed',
  'Invalid string length',
  'Cannot create a string longer than 0x[0-9a-f]+ characters',
  '(Map|Set) maximum size exceeded',
  'too much recursion',
  'out of memory',
]

const machineDependent = new RegExp(`^(${engineMessages.join('|')})`, 'i')

/** Longest chain of causes that is searched: an error can be its own cause. */
const maxCauses = 8

/**
 * Makes a `HaltError` of a stack overflow or a failed allocation, which another server may not have, and returns any other
 * error as it is. A state machine that catches errors of other code must rethrow the result if `stopsServer` says so.
 */
export function haltIfMachineDependent(error: unknown): unknown {
  if (isMachineDependent(error)) {
    return new HaltError('a handler ran out of stack or memory', { cause: error })
  }
  return error
}

/** @param depth how many errors were wrapped around this one. */
function isMachineDependent(error: unknown, depth: number = 0): boolean {
  try {
    if (!(error instanceof Error)) return false

    const isOfEngine = error instanceof RangeError || ('code' in error && error.code === 'ERR_STRING_TOO_LONG')
    if (isOfEngine && machineDependent.test(error.message)) return true

    return depth < maxCauses && isMachineDependent(error.cause, depth + 1)
  } catch {
    // The `message` getter threw, so this is not an error of the JavaScript engine.
    return false
  }
}
