import { Command, type Operation, type OperationCodec, type OperationType, Query, ScheduledCommand } from '../operation.ts'
import { decodeField, type FieldCodec, type Fields, recordField } from './field-codecs.ts'
import { checkOptions, type OptionRules } from '@copycat/utils'
import { fieldResult, noResult, type ResultCodec } from './result-codecs.ts'

type ClassOf<Base extends Operation<unknown>, Input, Result> = Omit<OperationType<Base>, 'prototype' | 'codec'> & {
  readonly prototype: Base & { readonly input: Input }
  readonly codec: OperationCodec<Base & { readonly input: Input }, Result>
  new (input: Input): Base & { readonly input: Input }
}

/** The class that {@link defineCommand} returns. Its constructor takes the command's `input`. */
export type CommandType<Input = void, Result = void> = ClassOf<Command<Result>, Input, Result>

/**
 * The class that {@link defineQuery} returns. Its constructor takes the query's `input`.
 * @experimental
 */
export type QueryType<Input, Result> = ClassOf<Query<Result>, Input, Result>

/** The class that {@link defineScheduledCommand} returns. Its constructor takes the command's `input`. */
export type ScheduledCommandType<Input = void> = ClassOf<ScheduledCommand, Input, void>

/** What a hand-written class says in static fields, such as `allowedOverQuota`. */
type Flags<Input> = Omit<OperationType<Command>, 'prototype' | 'name' | 'operation' | 'codec' | 'singleKey'> & {
  singleKey?(operation: { readonly input: NoInfer<Input> }): string | Uint8Array
}

const flagRules: OptionRules<Flags<unknown>> = {
  allowedOverQuota: true,
  needsOnlyRead: true,
  clientsMaySend: true,
  audited: true,
  since: true,
  singleKey: true,
}

/**
 * Defines a class of commands by the codecs of its input and its result. Servers reject bytes of any other shape before a handler
 * sees them.
 *
 * @param name the name in messages and in the log: 1 to 64 characters from `a-z A-Z 0-9 . _ -`, unique within a state machine.
 * @param input one field, `noField`, or an object of fields, which are written in the given order. An object of fields is read in
 * a loop, so the busiest commands are a little faster with one hand-written field for the whole object.
 * @param result a field, or a result codec such as `noResult`.
 * @param flags see `OperationType`, for example `{ allowedOverQuota: true }` for a command that never grows the state.
 * @experimental
 *
 * @example
 * const Move = defineCommand('move', { from: textField, to: textField }, booleanResult)
 * executor.register(Move, ({ operation: { input } }) => this.move(input.from, input.to)) // in the state machine
 * await this.submit(new Move({ from: 'a', to: 'b' })) // in the resource
 */
export function defineCommand<Input, Result>(
  name: string,
  input: FieldCodec<Input> | Fields<Input>,
  result: FieldCodec<Result> | ResultCodec<Result>,
  flags?: Flags<Input>,
): CommandType<Input, Result> {
  return define(Command, name, input, result, flags) as CommandType<Input, Result>
}

/**
 * Like {@link defineCommand}, for an operation that only reads.
 * @experimental
 */
export function defineQuery<Input, Result>(
  name: string,
  input: FieldCodec<Input> | Fields<Input>,
  result: FieldCodec<Result> | ResultCodec<Result>,
  flags?: Pick<Flags<Input>, 'since' | 'singleKey'>,
): QueryType<Input, Result> {
  return define(Query, name, input, result, flags) as QueryType<Input, Result>
}

/**
 * Like {@link defineCommand}, for a command that a state machine schedules for itself. It has no result.
 * @experimental
 */
export function defineScheduledCommand<Input>(
  name: string,
  input: FieldCodec<Input> | Fields<Input>,
  flags?: Flags<Input>,
): ScheduledCommandType<Input> {
  return define(ScheduledCommand, name, input, noResult, flags) as ScheduledCommandType<Input>
}

function define<Input, Result>(
  base: abstract new () => object,
  name: string,
  fields: FieldCodec<Input> | Fields<Input>,
  result: FieldCodec<Result> | ResultCodec<Result>,
  flags: Flags<Input> | undefined,
): unknown {
  checkOptions(flags, base === Query ? { since: true, singleKey: true } : flagRules)

  const field = isField(fields) ? fields : recordField(fields)
  const { encodeResult, decodeResult } = 'encodeResult' in result ? result : fieldResult(result)

  class Defined extends base {
    static readonly operation = name
    static readonly codec: OperationCodec<Defined, Result> = {
      write: ({ input }, out) => field.write(out, input),
      read: (bytes, start, end) => new Defined(decodeField(field, bytes, start, end)),
      encodeResult,
      decodeResult,
    }
    declare readonly input: Input

    /** Error messages name the class. If the name were redefined afterwards, V8 would read the static fields more slowly. */
    static override get name(): string {
      return name
    }

    constructor(input: Input) {
      super()
      this.input = input
    }
  }

  return Object.assign(Defined, flags)
}

/** An object of fields may have one that is called `read`, but that one is no function. */
function isField<Input>(fields: FieldCodec<Input> | Fields<Input>): fields is FieldCodec<Input> {
  return typeof (fields as Partial<FieldCodec<Input>>).read === 'function'
}
