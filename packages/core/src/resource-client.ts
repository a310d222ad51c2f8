import { Serializer } from '@copycat/serializer'
import { checkCallback, checkOptions, type InstanceTest, type Logger, shareClass, warningLogger } from '@copycat/utils'
import { createLimiter, withinLimit } from './waiting/call-limit.ts'
import { type Creation, decodeCreation, decodeKeys, ManagerTag, writeForce } from './manager-operations.ts'
import type { CallOptions, DeleteOptions, OperationClient, ReadOptions } from './operation-client.ts'
import { callRules, deleteRules, readRules } from './option-rules.ts'
import type { PendingCreation } from './pending-creation.ts'
import { namingCall, ResourceContext } from './resource-context.ts'
import { idOf, ResourceCreator } from './resource-creator.ts'
import { ResourceEvents } from './events/resource-events.ts'
import { checkPathPrefix, checkResourcePath, type ResourceId } from './resource-path.ts'
import { checkResourceType, type ResourceType } from './resource-type.ts'
import type { Resource } from './resource.ts'
import { TransactionCall } from './transaction/transaction-call.ts'
import type { TransactionBody } from './transaction/transaction.ts'

/** Paths in the answer to one query for keys. */
const keysPerQuery = 1000

/** The scope of queries about which resources exist. No resource has this id, so they don't wait for ordinary writes. */
const pathsScope = { resource: -1 }

/** Finds, creates and deletes resources through a client whose cluster runs a `ResourceManager`. */
export class ResourceClient {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceClient')

  private readonly client: OperationClient
  private readonly serializer: Serializer
  private readonly events: ResourceEvents
  private readonly creator: ResourceCreator

  /**
   * @param serializer must know the classes of your keys and values.
   * @param logger receives errors that listeners throw.
   */
  constructor(client: OperationClient, serializer: Serializer = new Serializer(), logger: Logger = warningLogger()) {
    this.client = client
    this.serializer = serializer.atRevision(() => client.revision)
    this.events = new ResourceEvents(client, serializer, logger)
    this.creator = new ResourceCreator(client, this.events, (path, options) => this.findCreation(path, options))
  }

  /**
   * For each resource type that members lack: a message, and the monotonic time since which this client has been waiting for it.
   */
  get waits(): ResourceCreator['waits'] {
    return this.creator.waits
  }

  /** Whether there is a resource of any type at the path. */
  async exists(path: string, options?: ReadOptions): Promise<boolean> {
    checkResourcePath(path)
    checkOptions(options, readRules, 'exists(options)')

    const call = this.client.submitQuery(
      (out) => out.writeUint8(ManagerTag.exists).writeString(path),
      isTrue,
      options,
      pathsScope,
    )
    return namingCall('exists', path, call)
  }

  /** The type name of the resource at the path, or undefined if there is none. */
  async typeOf(path: string, options?: ReadOptions): Promise<string | undefined> {
    checkOptions(options, readRules, 'typeOf(options)')

    const creation = await namingCall('typeOf', path, this.findCreation(path, options))
    return creation?.type
  }

  /** Opens the resource at the path, or returns undefined if there is none. Rejects with `ResourceTypeError` for another type. */
  async get<R extends Resource>(path: string, type: ResourceType<R>, options?: ReadOptions): Promise<R | undefined> {
    checkOptions(options, readRules, 'get(options)')
    checkResourceType(type, 'type')

    const creation = await namingCall('get', path, this.findCreation(path, options))
    return creation === undefined ? undefined : this.instantiate(path, type, idOf(creation, path, type))
  }

  /** Opens the resource at the path, and creates it if there is none. Rejects with `ResourceTypeError` for another type. */
  async create<R extends Resource>(path: string, type: ResourceType<R>, options?: CallOptions): Promise<R> {
    checkResourcePath(path)
    checkOptions(options, callRules, 'create(options)')
    checkResourceType(type, 'type')

    const id = await namingCall('create', path, this.creator.create(path, type, options ?? {}))
    return this.instantiate(path, type, id)
  }

  /** Resolves when the cluster has answered a linearizable read that touches no resource, and so needs no permission. */
  async ping(options: ReadOptions): Promise<void> {
    await this.client.submitQuery((out) => out.writeUint8(ManagerTag.exists).writeString(''), isTrue, options)
  }

  /** Deletes the resource at the path with its state, and returns whether there was one. */
  async delete(path: string, options?: DeleteOptions): Promise<boolean> {
    checkResourcePath(path)
    checkOptions(options, deleteRules, 'delete(options)')

    this.creator.cancel(path)
    const send = (): Promise<boolean> =>
      this.client.submitCommand(
        (out) => {
          out.writeUint8(ManagerTag.delete).writeString(path)
          writeForce(out, options?.force)
        },
        isTrue,
        options,
      )
    return namingCall('delete', path, this.events.copies.write([], send, options))
  }

  /** The paths of the resources that start with `prefix`. */
  async keys(prefix = '', options?: ReadOptions): Promise<string[]> {
    checkPathPrefix(prefix)
    checkOptions(options, readRules, 'keys(options)')

    // The timeout is for all pages together.
    const all = withinLimit(createLimiter(this.client, this.events), options ?? {}, async (limited) => {
      const keys: string[] = []
      for (;;) {
        const after = keys.at(-1) ?? ''
        const page = await this.client.submitQuery(
          (out) => out.writeUint8(ManagerTag.keys).writeString(prefix).writeString(after).writeVarint(keysPerQuery),
          (bytes) => (bytes === undefined ? [] : decodeKeys(bytes)),
          limited,
          pathsScope,
        )

        for (const key of page) keys.push(key)
        if (page.length < keysPerQuery) return keys
      }
    })

    return namingCall('keys', prefix === '' ? '/' : prefix, all)
  }

  /** Runs `body` and commits its writes atomically. It runs again if something that it read has changed meanwhile. */
  async transaction<T>(body: TransactionBody<T>, options?: CallOptions): Promise<T> {
    checkCallback('transaction(body)', body)
    checkOptions(options, callRules, 'transaction(options)')
    return new TransactionCall(this.client, this.events, body, options ?? {}).run()
  }

  private async findCreation(path: string, options: ReadOptions | undefined): Promise<Creation | undefined> {
    checkResourcePath(path)
    return this.client.submitQuery(
      (out) => out.writeUint8(ManagerTag.get).writeString(path),
      (bytes) => (bytes === undefined ? undefined : decodeCreation(bytes)),
      options,
      pathsScope,
    )
  }

  private instantiate<R extends Resource>(path: string, type: ResourceType<R>, id: ResourceId | PendingCreation): R {
    return new type(new ResourceContext({ client: this.client, events: this.events, serializer: this.serializer, path, id }))
  }
}

function isTrue(bytes: Uint8Array | undefined): boolean {
  return bytes?.[0] === 1
}
