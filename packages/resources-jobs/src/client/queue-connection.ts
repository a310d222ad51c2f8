import type { OperationClient, Resource, ResourceContext } from '@copycat/core'
import type { BufferOutput } from '@copycat/buffer'
import { type Command, decodeResult, operationTypeOf, Query, type ResultOf, writeOperation } from '@copycat/protocol'
import { CopycatError } from '@copycat/utils'

const unlimited = Object.freeze({ timeout: Infinity, whileDraining: true })

const transientCodes = [
  'COPYCAT_SESSION_EXPIRED',
  'COPYCAT_OVERLOADED',
  'COPYCAT_QUOTA',
  'COPYCAT_INDETERMINATE',
  'COPYCAT_RESULT_EXPIRED',
]

const permanentCodes = ['COPYCAT_RESOURCE_DELETED', 'COPYCAT_FORBIDDEN']

/** How a worker talks to its queue. Its calls have no timeout and no default options, and are sent while the client drains. */
export class QueueConnection {
  readonly resource: Resource
  readonly context: ResourceContext
  readonly client: OperationClient

  constructor(resource: Resource) {
    this.resource = resource
    this.context = resource['~context'].withoutOptions()
    this.client = this.context.client
  }

  submit<O extends Command<unknown> | Query<unknown>>(operation: O): Promise<ResultOf<O>> {
    const { context } = this
    const write = (out: BufferOutput): void => writeOperation(operation, out, context.serializer)
    const decode = (bytes: Uint8Array | undefined): ResultOf<O> =>
      decodeResult(operationTypeOf(operation), bytes, context.serializer)

    return operation instanceof Query
      ? context.submitQuery(write, decode, unlimited)
      : context.submitCommand(write, decode, unlimited)
  }

  /**
   * Retries an operation until it gets a response, also in later sessions. The operation must be idempotent.
   * @param needsMemory if true, a `QuotaError` is thrown to the caller. Otherwise it is retried like other transient errors.
   */
  async submitWithRetry<O extends Command<unknown> | Query<unknown>>(
    operation: O,
    needsMemory: boolean = false,
  ): Promise<ResultOf<O>> {
    for (;;) {
      try {
        return await this.submit(operation)
      } catch (error) {
        if (!this.isTransient(error) || (needsMemory && CopycatError.is(error, 'COPYCAT_QUOTA'))) throw error
        await this.client.backoff()
      }
    }
  }

  /** Sends a command that releases something. Resolves when it is applied, has failed, or the session lease has ended. */
  async release(command: Command<unknown>): Promise<void> {
    const { context } = this
    await context.release((out) => writeOperation(command, out, context.serializer)).catch(() => undefined)
  }

  /** Whether a call that has failed with this error may succeed later. */
  isTransient(error: unknown): boolean {
    return !this.client.isClosed && transientCodes.some((code) => CopycatError.is(error, code))
  }

  /** Whether any other call would fail with this error too, whatever it carries. */
  isPermanent(error: unknown): boolean {
    return this.client.isClosed || permanentCodes.some((code) => CopycatError.is(error, code))
  }
}
