import type { CallOptions, DecodeErrorOptions, EventType, ListenerOptions } from '@copycat/core'
import {
  booleanResult,
  bytesField,
  callRules,
  checkListening,
  type CommandType,
  type CommitOf,
  CopySync,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  deletion,
  IncrementalLoop,
  type LocalOptions,
  noField,
  opaqueBytes,
  opaqueText,
  plainResult,
  type QueryType,
  RequestTable,
  Subscribers,
  undecodable,
  usersOf,
  ValueDecoder,
} from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import {
  type ClientSession,
  type Executor,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotParts,
} from '@copycat/state-machine'
import {
  bindAsyncContext,
  checkCallback,
  checkOptions,
  CopycatError,
  type InstanceTest,
  type Listener,
  type LogIndex,
  type OptionRules,
  type SessionId,
  shareClass,
  type Timer,
  withoutAsyncContext,
} from '@copycat/utils'
import { CoordinationResource, type StrongReadOptions, strongReadRules } from './coordination-resource.ts'
import { decodeMember, type GroupMember, groupSource, joined, left, LocalGroup, type StoredMember } from './group-members.ts'
import { limitedList } from './list-limit.ts'
import { hasCoordinationRule } from './revisions.ts'

/** Milliseconds before a member that was rejected by a quota tries to rejoin again. */
const quotaPause = 1_000

/** Adds a member. `request` is unique within the session, and a repeated command with the same one creates no second member. */
export const Join: CommandType<{ request: number; metadata: Uint8Array }, LogIndex> = defineCommand(
  'join',
  { request: countField, metadata: bytesField },
  countResult,
)

/** Removes the member that joined with this request number. Returns whether it existed. */
export const Leave: CommandType<number, boolean> = defineCommand('leave', countField, booleanResult, { allowedOverQuota: true })

/** Returns the members in the order in which they joined. */
export const Members: QueryType<void, readonly StoredMember[]> = defineQuery('members', noField, plainResult())

/** Returns a list with the oldest member, if there is one. */
export const Oldest: QueryType<void, readonly StoredMember[]> = defineQuery('oldest', noField, plainResult(), { since: 2 })

interface KeptMember {
  readonly id: LogIndex
  readonly session: SessionId
  readonly request: number
  /** The metadata, one character for each byte. */
  readonly data: string
}

/** The replicated state of a group: its members. They are removed when their session ends. */
export class GroupStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  /** The members in the order in which they joined, which is the order of their ids. */
  private readonly inOrder = new Set<KeptMember>()
  private readonly members = new RequestTable<KeptMember>()
  private readonly subscribers = new Subscribers()
  private readonly loop = new IncrementalLoop((session) => this.endSession(session))
  private readonly parts = new SnapshotParts(this.members, this.subscribers)

  configure(executor: Executor): void {
    this.subscribers.configure(executor)
    this.loop.configure(executor)

    executor.register(Join, this.join)
    executor.register(Leave, ({ operation, session }) => this.remove(this.members.get(session.id, operation.input)))
    executor.register(Members, () => limitedList(this.inOrder).map(storedMember))
    executor.register(Oldest, () => this.inOrder.values().take(1).map(storedMember).toArray())
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
    this.endSession(session.id)
  }

  override owningSessions(): SessionId[] {
    return [...this.subscribers.owningSessions(), ...this.members.sessions()]
  }

  override summarize(): StateSummary {
    return this.subscribers.summarize({ counts: { members: this.members.size }, users: usersOf('member', this.inOrder) })
  }

  override onDelete(): void {
    this.subscribers.delete(this.members.sessions())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.inOrder.clear()
    yield* this.parts.installInSlices(chunks)
    yield* this.members.forEachInOrder(
      ({ id }) => id,
      (member) => this.inOrder.add(member),
    )
  }

  private join({ operation, session, index }: CommitOf<typeof Join>): LogIndex {
    const { request, metadata } = operation.input
    const known = this.members.get(session.id, request)
    if (known !== undefined) return known.id

    const member: KeptMember = { id: index, session: session.id, request, data: opaqueText(metadata) }
    this.members.set(member)
    this.inOrder.add(member)
    this.subscribers.publish(joined.of(storedMember(member)))
    return index
  }

  private endSession(session: SessionId): void {
    for (const member of this.members.of(session)) {
      if (this.loop.shouldYield(session)) return
      this.remove(member)
    }
  }

  private remove(member: KeptMember | undefined): boolean {
    if (member === undefined) return false

    this.members.delete(member)
    this.inOrder.delete(member)
    if (this.subscribers.has()) this.subscribers.publish(left.of(storedMember(member)))
    return true
  }
}

function storedMember({ id, session, data }: KeptMember): StoredMember {
  return [id, session, opaqueBytes(data)]
}

/** The membership of this client. */
export interface GroupMembership extends AsyncDisposable {
  /** Index of the log entry with which the member joined. It changes when the client joins again with a new session. */
  readonly id: LogIndex
  /**
   * Leaves the group. Resolves when the cluster has removed the member, or when the session lease ends in the meantime. The
   * options limit how long the caller waits; the client keeps trying after that.
   */
  leave(options?: CallOptions): Promise<void>
}

/**
 * Options of joining a group.
 * @inline
 */
export type JoinOptions = CallOptions & Pick<ListenerOptions, 'onDelete'>

const joinRules: OptionRules<JoinOptions> = Object.freeze({ ...callRules, onDelete: checkCallback })

/**
 * A group of members with metadata. A member leaves the group when it asks to, or when its session ends.
 *
 * @example
 * ```ts
 * const servers = await copycat.create('/servers', DistributedGroup<{ port: number }>)
 * await servers.join({ port: 3000 })
 * console.log(await servers.members())
 * ```
 */
export class DistributedGroup<T> extends CoordinationResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedGroup')

  static readonly type = 'group'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new GroupStateMachine()
  }

  /**
   * Adds a member to the group. Each call adds another one. If the session ends and the client gets a new one, the member joins
   * again as the newest member. If the group is deleted, the membership ends, and the `onDelete` option is called.
   */
  async join(metadata: T, joining: JoinOptions = {}): Promise<GroupMembership> {
    checkOptions(joining, joinRules, 'join(joining)')

    const { onDelete, ...options } = joining
    const bound = onDelete && bindAsyncContext(onDelete)
    // The membership outlives the application request that called `join`, so it must not keep that async context.
    return withoutAsyncContext(() => this.addMember(metadata, options, bound))
  }

  private async addMember(metadata: T, options: CallOptions, onDelete: JoinOptions['onDelete']): Promise<GroupMembership> {
    const bytes = this.serializer.encode(metadata)
    const request = this.nextRequest()
    const listeners: Listener[] = []
    let isMember = true
    let isJoined = false
    let isGone = false
    let pause: Timer | undefined

    const end = (): void => {
      isMember = false
      pause?.cancel()
      for (const listener of listeners) listener.close()
    }
    const handleDeletion = (): void => {
      if (!isMember) return
      end()
      this.notifyDeleted(onDelete)
    }

    // The group's deletion event may arrive before the response to `Join`. Unlike `onEvent`, this skips other members' events.
    listeners.push(
      this['~context'].onAnswer(request, (event) => {
        if (deletion.match(event) === undefined) return

        isGone = true
        if (isJoined) handleDeletion()
      }),
    )

    let id = await this.submit(new Join({ request, metadata: bytes }), options).catch((error: unknown) => {
      end()
      // `Join` may have been applied despite the error. Remove the member, because the caller has no handle to leave with.
      this.submitRelease(new Leave(request)).catch(() => undefined)
      throw error
    })

    const rejoin = (): void => {
      pause?.cancel()
      // The request number stays the same: if the session has only missed events, its member still exists and keeps its id.
      // If the command fails because the new session has ended too, `onGap` fires again and calls `rejoin` once more.
      this.submitWithRetry(new Join({ request, metadata: bytes }), () => isMember).then(
        (again) => {
          id = again
        },
        (error: unknown) => {
          if (CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED')) handleDeletion()
          else if (CopycatError.is(error, 'COPYCAT_QUOTA') && isMember) {
            pause?.cancel()
            pause = this['~context'].after(quotaPause, rejoin)
          }
        },
      )
    }

    isJoined = true
    if (isGone) handleDeletion()
    else listeners.push(this.onGap(rejoin))

    const leave = async (leaveOptions?: CallOptions): Promise<void> => {
      checkOptions(leaveOptions, callRules, 'leave(options)')
      end()
      await this.submitRelease(new Leave(request), leaveOptions)
    }
    return {
      get id() {
        return id
      },
      leave,
      [Symbol.asyncDispose]: () => leave(),
    }
  }

  /**
   * Returns the members, the oldest first. It reports and leaves out members whose metadata this process cannot decode.
   * @throws {ResultTooLargeError} for more than 20,000 members.
   */
  async members(options: StrongReadOptions & DecodeErrorOptions = {}): Promise<GroupMember<T>[]> {
    checkOptions(options, { ...strongReadRules, onDecodeError: checkCallback }, 'members(options)')

    const decoder = ValueDecoder.strict(this, options)
    const members = await this.submit(new Members(), options)
    return members.map((member) => decodeMember<T>(decoder, member)).filter((member) => member !== undecodable)
  }

  /**
   * Returns the oldest member, or `undefined` if the group is empty.
   * @throws {SerializationError} if its metadata is undecodable: all programs must agree on who is the oldest.
   */
  async oldest(options?: StrongReadOptions): Promise<GroupMember<T> | undefined> {
    checkOptions(options, strongReadRules, 'oldest(options)')

    const query = hasCoordinationRule(this['~context'].client.revision, 'oldestQuery') ? new Oldest() : new Members()
    const [oldest] = await this.submit(query, options)
    return oldest && { id: oldest[0], session: oldest[1], metadata: this.serializer.readObject<T>(oldest[2]) }
  }

  /** Creates an in-process copy of the members for synchronous reads. The copy is kept up to date until it is closed. */
  async local(options?: LocalOptions): Promise<LocalGroup<T>> {
    const source = groupSource<T>(ValueDecoder.strict(this, options), (reading) => this.submit(new Members(), reading))
    return new LocalGroup(await CopySync.open(this, source, options))
  }

  /** Calls `listener` with every member that joins later. Resolves when the cluster has registered the listener. */
  async onJoin(listener: (member: GroupMember<T>) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onJoin', listener, options)
    return this.listen(joined, listener, options)
  }

  /**
   * Calls `listener` with every member that leaves later, including because its session has ended. Resolves when the cluster has
   * registered the listener.
   */
  async onLeave(listener: (member: GroupMember<T>) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onLeave', listener, options)
    return this.listen(left, listener, options)
  }

  private listen(
    type: EventType<StoredMember>,
    listener: (member: GroupMember<T>) => void,
    options?: ListenerOptions,
  ): Promise<Listener> {
    const decoder = new ValueDecoder(this, options)
    const tell = (stored: StoredMember): void => {
      const member = decodeMember<T>(decoder, stored)
      return member === undecodable ? undefined : listener(member)
    }
    return this.subscribe(type, '', tell, options)
  }
}
