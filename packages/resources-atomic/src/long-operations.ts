import {
  booleanResult,
  type CommandType,
  defineCommand,
  defineQuery,
  longField,
  noField,
  plainResult,
  type QueryType,
  type ResultCodec,
} from '@copycat/kit'

const longResult: ResultCodec<bigint> = plainResult()

/** Adds its input to the value. Returns the sum. */
export const Increment: CommandType<bigint, bigint> = defineCommand('increment', longField, longResult)

/** Sets the value. Returns the previous one. */
export const SetLong: CommandType<bigint, bigint> = defineCommand('set', longField, longResult)

/** Sets the value if the current one is `expected`. */
export const CompareAndSetLong: CommandType<{ expected: bigint; value: bigint }, boolean> = defineCommand(
  'compareAndSet',
  { expected: longField, value: longField },
  booleanResult,
)

export const GetLong: QueryType<void, bigint> = defineQuery('get', noField, longResult)
