import { defineCommand, defineQuery, type FieldCodec, type Fields, rangeField, recordField } from '@copycat/kit'
import { type Command, type Operation, type OperationType, type Query, TooLargeError } from '@copycat/protocol'

/** What one command or one job may hold. Lengths of texts are UTF-16 code units. */
export const limits = {
  /**
   * Maximum length of a job's data or return value (`data`), and of its other strings (`text`). A job must fit into a response.
   */
  data: 4_194_304,
  text: 524_288,
  /** Deduplication ids, names of jobs, and any id that an operation looks up. */
  id: 4_096,
  /** The id of a new job. It is shorter, because a short `Add` may get the ids of thousands of stored jobs as its result. */
  jobId: 1_024,
  /** Maximum length of a queue name including its prefix, and of a worker name. */
  name: 512,
  /** Maximum length of a lock token. The client replaces a longer token by its SHA-256 hash. */
  token: 64,
  /** Characters of a job's `failedReason` that are stored even over quota. */
  shortReason: 48,
  /** Maximum jobs that one command adds. This also limits a flow, which is added by a single command. */
  flow: 5_000,
  /** Maximum jobs or entries that any other operation takes as arguments, returns or scans. */
  page: 500,
  /** A page of results ends once it has this many characters. It always has at least one entry. */
  pageLength: 262_144,
  metaFields: 64,
  dataPoints: 100_000,
  /** Maximum timestamp, duration or count: 2^50, so that the sum of a few of them is still a safe integer. */
  number: 1_125_899_906_842_624,
} as const

/** A date, a duration or a count. */
export const numberField: FieldCodec<number> = rangeField(0, limits.number)

/** Codec of a string with a maximum length. Encoding checks it too, so that the caller gets an error that names `what`. */
export function limitedText(what: string, maxLength: number): FieldCodec<string> {
  const checked = (text: string): string => {
    if (text.length <= maxLength) return text
    throw new TooLargeError(`${what} is ${text.length} characters long; Copycat stores at most ${maxLength}`)
  }
  return {
    // Most texts of most jobs are empty.
    write: (out, text) => {
      if (text === '') out.writeVarint(0)
      else out.writeString(wellFormed(checked(text)))
    },
    read: (input) => checked(input.text()),
  }
}

/** Codec of a string that is used inside table keys. It must not contain U+0000, which separates the parts of a key. */
export function keyPart(what: string, maxLength: number): FieldCodec<string> {
  const field = limitedText(what, maxLength)
  const checked = (text: string): string => {
    if (text.includes('\0')) throw new RangeError(`${what} must not contain the character U+0000`)
    return text
  }
  return { write: (out, text) => field.write(out, checked(text)), read: (input) => checked(field.read(input)) }
}

export const queueField: FieldCodec<string> = keyPart('the name of a queue', limits.name)
export const idField: FieldCodec<string> = keyPart('an id', limits.id)
export const jobIdField: FieldCodec<string> = keyPart('the id of a job', limits.jobId)
export const tokenField: FieldCodec<string> = limitedText('a token', limits.token)

/** Replaces lone surrogates, as Redis clients do. UTF-8 cannot encode them, and a truncated message may end with one. */
function wellFormed(text: string): string {
  return (text as string & { toWellFormed(): string }).toWellFormed()
}

/** The fields that every operation has: its queue, and the caller's current time. */
export interface Address {
  /** The qualified name, such as `bull:mails`. */
  readonly queue: string
  /** Milliseconds since 1970 on the caller's clock. With any backend, BullMQ compares job timestamps with that clock. */
  readonly now: number
}

type WithInput<Base, Input> = Base & { readonly input: Input & Address }
type ClassOf<Base extends Operation<unknown>, Input> = OperationType<WithInput<Base, Input>>
  & (new (input: Input & Address) => WithInput<Base, Input>)

export type CommandType<Input, Result = void> = ClassOf<Command<Result>, Input>
export type QueryType<Input, Result> = ClassOf<Query<Result>, Input>

/** `Call` is a command or query with its arguments. `CallType` is the class of such an operation. */
export type Call<Input, Result> = WithInput<Command<Result> | Query<Result>, Input>
export type CallType<Input, Result = void> = ClassOf<Command<Result> | Query<Result>, Input>

type CommandFlags = Pick<OperationType<Command>, 'allowedOverQuota' | 'audited'>

/** Flags of commands that are always allowed over quota, because they do not grow the state then. */
export const always: CommandFlags = { allowedOverQuota: true }
/** Flags of commands that may use the quota's reserve, because an instance needs them to start or to work off a backlog. */
export const reserve: CommandFlags = { allowedOverQuota: 'reserve' }

/** The codecs of the fields of an operation's arguments. On a hot path, one hand-written codec may cover all of them. */
type Arguments<Input> = Fields<Input> | FieldCodec<Input & Address>

/** The kit's `defineCommand`, for an input that begins with an {@link Address}. */
export function command<Input, Result>(
  operation: string,
  fields: Arguments<Input>,
  result: FieldCodec<Result>,
  flags: CommandFlags = {},
): CommandType<Input, Result> {
  return defineCommand(operation, addressed(fields), result, flags) as CommandType<Input, Result>
}

/** The kit's `defineQuery`, for an input that begins with an {@link Address}. */
export function query<Input, Result>(
  operation: string,
  fields: Fields<Input>,
  result: FieldCodec<Result>,
): QueryType<Input, Result> {
  return defineQuery(operation, addressed(fields), result) as QueryType<Input, Result>
}

function addressed<Input>(fields: Arguments<Input>): FieldCodec<Input & Address> {
  return 'read' in fields ? fields : recordField({ queue: queueField, now: numberField, ...fields } as Fields<Input & Address>)
}
