import type { BufferOutput } from '@copycat/buffer'
import { StateMachineTester } from '@copycat/executor/testing'
import { Command, type Operation, type OperationCodec, operationTypeOf } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { assert } from '@copycat/utils'

/** Operations that only a malicious or buggy client sends to a state machine. */
export interface MalformedOperations {
  readonly create: () => StateMachine
  /** Valid operations that another client submits first, to set up the state. */
  readonly before: readonly Operation<unknown>[]
  /** The state machine must reject these. Each key describes what is wrong with its operation. */
  readonly refused: Readonly<Record<string, Operation<unknown>>>
  /** These must have no effect, because they name nothing that exists. */
  readonly noOps: readonly Operation<unknown>[]
  /** An operation that shows the state. Its result must be the same before and after. */
  readonly probe: Operation<unknown>
}

/** Matches the messages of accidental errors, as opposed to deliberate refusals. */
const internalError = /TypeError|InvariantError|undefined|not a function/

/** An operation with the name of `like`, and with these bytes as its fields. */
export function rawOperation(like: Operation<unknown>, ...bytes: readonly number[]): Operation<unknown> {
  const type = operationTypeOf(like)
  class Raw extends Command<unknown> {
    static readonly operation: string = type.operation
    static readonly codec: OperationCodec<Raw, unknown> = {
      read: () => new Raw(),
      encodeResult: () => undefined,
      decodeResult: () => undefined,
      write: (_: unknown, out: BufferOutput) => void out.writeBytes(Uint8Array.from(bytes)),
    }
  }
  return new Raw()
}

/**
 * Checks that a state machine rejects hostile operations with a clear error, and that they change nothing: neither on a server
 * that has applied everything before, nor on one that has started from a snapshot.
 * @throws {InvariantError} naming the operation.
 */
export function checkMalformedOperations({ create, before, refused, noOps, probe }: MalformedOperations): void {
  const tester = new StateMachineTester(create())
  const honest = tester.register()
  for (const operation of before) honest.submit(operation)

  const hostile = tester.register()
  const state = tester.stateHash()
  const shown = String(hostile.submit(probe))
  const other = new StateMachineTester(create(), { snapshot: tester.snapshot() })
  const check = (what: string): void =>
    assert(tester.stateHash() === state && other.stateHash() === state, () => `${what} changed the state`)

  for (const [what, operation] of Object.entries(refused)) {
    const errors = [hostile, other.session(hostile.id)].map((session) => captureRefusal(() => session.submit(operation)))
    assert(
      errors[0] !== undefined && !internalError.test(errors[0]),
      () => `${what} was not rejected with a clear error: ${errors[0]}`,
    )
    assert(
      errors[0] === errors[1],
      () => `${what} was rejected with a different error after restarting from a snapshot: ${errors[1]}`,
    )
    check(what)
  }

  for (const operation of noOps) for (const session of [hostile, other.session(hostile.id)]) session.submit(operation)
  check('an idle operation')
  assert(String(hostile.submit(probe)) === shown, 'the state machine no longer shows what it did before')
}

function captureRefusal(run: () => unknown): string | undefined {
  try {
    run()
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}
