import { type CallOptions, Resource } from '@copycat/core'
import { callRules, type CommandType, countField, countResult, defineCommand, notifyDeletion } from '@copycat/kit'
import { type Executor, SnapshotList, type Snapshottable, StateMachine } from '@copycat/state-machine'
import {
  checkInteger,
  checkOptions,
  CopycatError,
  definedOptions,
  type InstanceTest,
  type OptionRules,
  shareClass,
} from '@copycat/utils'

/** Reserves that many ids for this client. Returns the first one. */
export const TakeBlock: CommandType<number, number> = defineCommand('takeBlock', countField, countResult)

/**
 * Maximum ids that a client can fetch at a time. A restore from backup makes the log index jump ahead, and ids continue from that
 * index. With larger blocks, ids from before the restore could already be above the new index, and would repeat.
 */
// Decides replicated state.
const maxBlockSize = 1_024

/** The replicated state of a generator: the next id. */
export class IdStateMachine extends StateMachine implements Snapshottable {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private next = 1
  private executor: Executor | undefined
  private readonly list = new SnapshotList<number>(
    () => [this.next],
    ([next]) => {
      this.next = next!
    },
  )

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(TakeBlock, ({ operation: { input: count }, index }) => {
      if (count < 1 || count > maxBlockSize) throw new RangeError(`a block must have 1 to ${maxBlockSize} ids, not ${count}`)

      // Start at the log index or above. A restore from backup raises the index, so ids never repeat after it.
      const first = Math.max(this.next, index)
      if (!Number.isSafeInteger(first + count)) throw new RangeError('there are no more ids')

      this.next = first + count
      return first
    })
  }

  /** The state does not show which sessions have fetched ids. So all sessions get the event, and stop using their ids. */
  override onDelete(): void {
    notifyDeletion(this.executor!, this.executor!.context.sessions.keys())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.list.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.list.install(chunks)
  }
}

/**
 * Options of {@link DistributedIdGenerator.nextId}.
 * @inline
 */
export interface IdOptions extends CallOptions {
  /**
   * How many ids this instance fetches at a time, from 1 to 1,024. Ids that it has not used when it ends are lost.
   * @default 100
   */
  readonly blockSize?: number | undefined
}

const blockSizeDefault = 100

const idRules: OptionRules<IdOptions> = Object.freeze({
  ...callRules,
  blockSize: (option: string, value: unknown) => checkInteger(option, value, 1, maxBlockSize),
})

/** Fetched ids that are not used yet: from `next` up to, but not including, `end`. */
interface Block {
  next: number
  readonly end: number
  /**
   * The {@link Resource.eventEpoch} in which the block was fetched. Once the epoch changes, the block is discarded: the generator
   * may have been deleted and created again, and would then hand out the same ids.
   */
  readonly epoch: number
}

/**
 * Generates unique numbers: positive safe integers. Each instance fetches them in blocks, so most calls need no request. Ids from
 * one instance always increase. Across instances they increase only roughly with time, and some are never used. After a backup is
 * restored, they continue near 2^51, so store them in 64 bits.
 *
 * If the generator is deleted and created again, it may repeat ids. Instances of the deleted generator discard their ids as
 * soon as their session learns of the deletion. From then on they reject every call.
 *
 * @example
 * ```ts
 * const orderIds = await copycat.create('/order-ids', DistributedIdGenerator)
 * const id = await orderIds.nextId()
 * ```
 */
export class DistributedIdGenerator extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedIdGenerator')

  static readonly type = 'id-generator'
  /** Blocks with unused ids, in the order in which the cluster reserved them, so that ids ascend. */
  private readonly blocks: Block[] = []
  /** The fetch that is shared by all calls without a signal or timeout of their own. */
  private fetching: Promise<void> | undefined
  /** Number of requests for blocks that are not answered yet. */
  private inFlight = 0

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new IdStateMachine()
  }

  /**
   * Returns an id that no other call gets.
   * @throws {ApplicationError} when all safe integers are used.
   */
  async nextId(options: IdOptions = {}): Promise<number> {
    checkOptions(options, idRules, 'nextId(options)')
    const { blockSize = blockSizeDefault, ...callOptions } = options

    for (;;) {
      const id = this.#take()
      if (id !== undefined) return id

      const { signal, timeout } = { ...this.callDefaults, ...definedOptions(callOptions) }
      // A shared fetch would ignore the signal and timeout of this call.
      if (signal !== undefined || timeout !== undefined) await this.fetch(this.inFlight === 0 ? blockSize : 1, callOptions)
      else await this.fetchForAll(blockSize)
    }
  }

  #take(): number | undefined {
    const epoch = this.eventEpoch
    while (this.blocks.length > 0 && this.blocks[0]!.epoch !== epoch) this.blocks.shift()

    const [block] = this.blocks
    if (block === undefined) return undefined

    const id = block.next
    block.next += 1
    if (block.next === block.end) this.blocks.shift()
    return id
  }

  /** Fetches a block. Calls that need an id meanwhile wait for the same block. */
  private async fetchForAll(count: number): Promise<void> {
    const isOwn = this.fetching === undefined
    this.fetching ??= this.fetch(count).finally(() => {
      this.fetching = undefined
    })

    try {
      await this.fetching
    } catch (error) {
      // If a fetch that another call started fails, this call fetches again. Except after a timeout, because each further attempt
      // would wait just as long.
      if (isOwn || CopycatError.is(error, 'COPYCAT_TIMEOUT')) throw error
    }
  }

  private async fetch(count: number, options?: CallOptions): Promise<void> {
    this.inFlight += 1
    // Read the epoch before the request: a deletion event may arrive just before the response.
    const epoch = this.eventEpoch

    try {
      await this.submitDecoded(
        new TakeBlock(count),
        (bytes) => {
          // Store the block synchronously, because the next event may be the deletion that invalidates it.
          const first = TakeBlock.codec.decodeResult(bytes)
          this.blocks.push({ next: first, end: first + count, epoch })
        },
        options,
      )
    } finally {
      this.inFlight -= 1
    }
  }
}
