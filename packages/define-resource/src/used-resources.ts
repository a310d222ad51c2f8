import {
  inTransaction,
  type OperationClient,
  PersistenceMode,
  ResourceContext,
  type Transactional,
  type TransactionParts,
  type WriteOptions,
} from '@copycat/core'
import { type DraftOrigin, encodeCommand, type ExternalWrite } from '@copycat/defined-state'
import { type Command, TooLargeError } from '@copycat/protocol'
import type { Channel } from '@copycat/utils'
import type { UsedResource } from './context-types.ts'
import { type StateStore, stepBytes } from './state-store.ts'

/** The writes are logged as the parts of one transaction, which can have only slightly more. */
const maxWrites = 1_000

/** The most bytes that a write adds to its log entry, besides its operation. */
const bytesPerWrite = 24

/** Tracing gets no events from handlers, because they don't run in the async context of their caller. */
const silentChannel: Channel = { hasSubscribers: false, publish() {} }

/** A type of resource whose writes can carry a trace context. */
interface TracedType {
  '~traceContext'(client: OperationClient): string | undefined
}

/** The first of the used types that can tell a caller's trace context. */
export function findTracedType(uses: Iterable<UsedResource>): TracedType | undefined {
  return Array.from(uses, ({ type }): object => type).find((type): type is TracedType => '~traceContext' in type)
}

type Origin = Pick<DraftOrigin, 'now' | 'revision' | 'session' | 'resources' | 'dueAt'>

/** Collects what the handlers of one draft write to other resources, through the views that those offer to transactions. */
export class UsedResources {
  private readonly origin: Origin
  private readonly parts = new Map<UsedResource, HandlerParts>()

  constructor(origin: Origin) {
    this.origin = origin
  }

  get writes(): ExternalWrite[] {
    return [...this.parts.values()].flatMap(({ encoded }) => [...encoded.values()])
  }

  /**
   * An upper bound of the bytes that the writes add to their log entry.
   * @throws {TooLargeError} if there are too many.
   */
  checkedBytes(): number {
    let count = 0
    let bytes = 0
    for (const parts of this.parts.values()) {
      count += parts.encoded.size
      bytes += parts.bytes
    }

    if (count <= maxWrites) return bytes
    throw new TooLargeError(
      `the handler made more than ${maxWrites} writes to other resources: make some now and the rest in a timer or another call`,
    )
  }

  /**
   * Calls a method of a resource's view.
   * @param store counts the steps.
   * @throws what the method throws; {TypeError} if it does anything but write.
   */
  call(used: UsedResource, method: string, parameters: readonly unknown[], store: StateStore, traceContext?: string): unknown {
    const { origin } = this
    const parts = this.parts.getOrInsertComputed(used, () => new HandlerParts(used, origin))
    const { view } = parts
    if (typeof view[method] !== 'function') throw new TypeError(`'${used.path}' has no method ${method} that a handler can call`)
    // Without this, the value would stay forever.
    if (origin.session === 0 && parameters.slice(1).some(isEphemeral))
      throw new TypeError('only a command can write an EPHEMERAL value, because a timer or hook has no session')

    const bytesBefore = parts.bytes
    parts.traceContext = traceContext
    const result: unknown = Reflect.apply(view[method], view, parameters)
    if (result instanceof Promise) {
      result.catch(() => undefined)
      throw onlyWrites(used)
    }

    store.step(1 + Math.floor(Math.max(0, parts.bytes - bytesBefore) / stepBytes))
    origin.resources.onCall?.(used.path, method, parameters)
    return result
  }
}

/** The part of a transaction that a handler has for one resource: it takes writes, and refuses everything else. */
class HandlerParts implements TransactionParts {
  readonly written = new Map<string | number, Command<unknown>>()
  readonly encoded = new Map<string | number, ExternalWrite>()
  readonly view: Readonly<Record<string, unknown>>
  bytes = 0
  /** Set for each call, because the commands of a transaction share these parts. */
  traceContext: string | undefined
  private readonly used: UsedResource
  private readonly origin: Origin

  constructor(used: UsedResource, origin: Origin) {
    this.used = used
    this.origin = origin

    const resource = new used.type(contextOf(used, origin)) as Transactional<HandlerParts['view']>
    this.view = resource[inTransaction](this)
  }

  get dueAt(): number | undefined {
    return this.origin.dueAt
  }

  write(command: Command<unknown>, key: string | number = this.written.size): void {
    const { path, type } = this.used
    // Encode at once, because the handler may go on to change the objects that it has passed.
    const operation = encodeCommand(command, this.origin.resources.serializer)

    const replaced = this.encoded.get(key)
    this.bytes += operation.length + (replaced === undefined ? bytesPerWrite : -replaced.operation.length)
    this.written.delete(key)
    this.encoded.delete(key)
    this.written.set(key, command)
    this.encoded.set(key, { path, type: type.type, operation })
  }

  read(): never {
    throw onlyWrites(this.used)
  }

  readVersioned(): never {
    throw onlyWrites(this.used)
  }

  require(): never {
    throw onlyWrites(this.used)
  }

  consume(): never {
    throw onlyWrites(this.used)
  }

  onCommit(): never {
    throw onlyWrites(this.used)
  }
}

/** A context without a connection. Its client has only what a view needs to build commands. */
function contextOf(used: UsedResource, { now, revision, resources }: Origin): ResourceContext {
  const offline = <T extends object>(available: Partial<T>): T =>
    new Proxy(available, {
      get(target, name) {
        if (name in target) return target[name as keyof T]
        throw onlyWrites(used)
      },
    }) as T

  return new ResourceContext({
    client: offline<OperationClient>({ revision, wall: () => now, channel: () => silentChannel }),
    events: offline({}),
    serializer: resources.serializer,
    path: used.path,
    // If the resource is missing, the leader refuses the writes afterwards, so that the handler can't catch the error.
    id: resources.idAt(used.path) ?? 0,
  })
}

function isEphemeral(options: unknown): boolean {
  if ((options as WriteOptions | null | undefined)?.persistence !== PersistenceMode.EPHEMERAL) return false
  return Object.keys(options as WriteOptions).every((name) => name === 'persistence' || name === 'ttl')
}

function onlyWrites({ path }: UsedResource): TypeError {
  return new TypeError(`a handler can only write to '${path}'. For anything else, use a transaction in the caller or in a job`)
}
