import type { BufferOutput } from '@copycat/buffer'
import { type Command, decodeResult, type Operation, operationTypeOf, Query, writeOperation } from '@copycat/protocol'
import type { Serializer } from '@copycat/serializer'
import { checkOptions, toError } from '@copycat/utils'
import { errorForCaller } from './error-for-caller.ts'
import { optionsOfQuery, type QueryOptions, queryOptionRules } from './operations/query-options.ts'

type Submit = <R>(
  write: (out: BufferOutput) => void,
  decode: (bytes: Uint8Array | undefined) => R,
  options: QueryOptions,
) => Promise<R>

/** `submit` of a client: encodes an operation by its class, sends it as a command or a query, and decodes its result. */
export function submitOperation<R>(
  client: { readonly submitCommand: Submit; readonly submitQuery: Submit },
  serializer: Serializer,
  operation: Command<R> | Query<R>,
  options: QueryOptions,
): Promise<R> {
  try {
    checkOptions(options, queryOptionRules, 'submit(options)')
  } catch (error) {
    return Promise.reject(toError(error))
  }

  const type = operationTypeOf(operation as Operation<R>)
  const write = (out: BufferOutput): void => writeOperation(operation as Operation<R>, out, serializer)
  const decode = (bytes: Uint8Array | undefined): R => decodeResult<Operation<R>>(type, bytes, serializer)

  const call =
    operation instanceof Query
      ? client.submitQuery(write, decode, optionsOfQuery(operation, options))
      : client.submitCommand(write, decode, options)
  return call.catch((error: unknown) => {
    throw errorForCaller(error, type.operation)
  })
}
