import type { ClientCore } from '@copycat/client/internal'
import type { Consistency } from '@copycat/protocol'
import type { SeededRandom } from '../env/index.ts'
import {
  Change,
  type ClientWorld,
  Free,
  Look,
  type Overload,
  type StoreAction,
  type StoreInput,
  StoreMachine,
  type StoreOutput,
  type Workload,
  type WorkloadPorts,
} from '../simulator/index.ts'
import { CopycatError } from '@copycat/utils'
import { EventJournal } from './event-journal.ts'
import { ProgramOrder } from './program-order.ts'
import { StoreJudge } from './store-judge.ts'

/** Operations on one key before another key replaces it: this keeps the histories small. */
const operationsPerKey = 60

/** The same for queues and locks, whose histories are harder to check. */
const operationsPerQueue = 24

/** Keys of one kind that are in use at the same time. */
const keysPerKind = 3

/** Timeout of an operation in milliseconds. It is shorter in an overload, which would otherwise end before the first timeout. */
const deadline = 10_000
const deadlineInOverload = 3_000

/** Sets draw their members from so few values that operations often meet. */
const valuesPerSet = 4

/** The first letter of a key: register, counter, set, queue, lock, expiring register, or `t` for the actions on events. */
type Kind = 'r' | 'c' | 's' | 'q' | 'l' | 'e' | 't'

const actionsOf: Readonly<Record<Kind, readonly StoreAction[]>> = {
  r: ['put', 'put', 'get', 'get', 'get', 'cas'],
  c: ['add', 'add', 'sum'],
  s: ['insert', 'insert', 'remove', 'has'],
  q: ['push', 'push', 'pop'],
  l: ['lock', 'lock', 'unlock'],
  e: ['putFor', 'get'],
  t: ['subscribe', 'told', 'told', 'told', 'unsubscribe'],
}

const kinds: readonly Kind[] = ['r', 'r', 'r', 'c', 's', 'q', 'l', 'e']

/** For runs with events. */
const kindsWithEvents: readonly Kind[] = [...kinds, 't', 't']

const reads: ReadonlySet<StoreAction> = new Set(['get', 'sum', 'has', 'told'])

/** Actions that only remove something. */
const freeing: ReadonlySet<StoreAction> = new Set(['remove', 'pop', 'unlock', 'unsubscribe'])

/** Actions that only the journal of events checks. */
const ofEvents: ReadonlySet<StoreAction> = new Set(['subscribe', 'unsubscribe', 'told'])

/** Kinds whose histories are checked quickly, also with many concurrent operations. */
const judgedQuickly: readonly Kind[] = ['r', 'r', 'c', 's', 'e']

function kindsOf({ overload, hasEvents }: StoreWorkloadSettings): readonly Kind[] {
  if (overload === undefined) return hasEvents ? kindsWithEvents : kinds
  return hasEvents ? [...judgedQuickly, 't'] : judgedQuickly
}

/** The behaviour of the clients of a run. */
export interface StoreWorkloadSettings {
  /** Number of loops in each client. Each loop submits operations and waits for them. */
  readonly loops: number
  /** Longest pause between two turns of a loop, in milliseconds. The average is half of it. */
  readonly thinkMillis: number
  /** Most operations that a loop submits at once in a turn. */
  readonly burst: number
  /** Whether clients read at all consistency levels, or only at the strongest. */
  readonly readLevels: 'strongest' | 'all'
  /** Whether clients subscribe to events about changes by others. */
  readonly hasEvents: boolean
  /** Most events that servers keep for a session. */
  readonly maxEventsPerSession: number
  /** The phase of an overload, if there is one. */
  readonly overload?: Overload | undefined
}

/** With this many kept events none are lost: no client is paused long enough to miss so many. */
const plentyOfEvents = 10_000

/** The consistency that a read requires. */
interface Demand {
  readonly consistency: Consistency
  readonly maxStaleness?: number
}

/** All consistency levels, for runs that use all of them. */
const demands: readonly Demand[] = [
  { consistency: 'LINEARIZABLE' },
  { consistency: 'LINEARIZABLE_LEASE' },
  { consistency: 'LINEARIZABLE_LEASE' },
  { consistency: 'SERIALIZABLE' },
  { consistency: 'SERIALIZABLE', maxStaleness: 50 },
  { consistency: 'SERIALIZABLE', maxStaleness: 3_000 },
  { consistency: 'SERIALIZABLE', maxStaleness: Infinity },
]

/** Levels at which a server can answer without asking another server. */
const undemanding = demands.filter(
  ({ consistency, maxStaleness }) => consistency === 'LINEARIZABLE_LEASE' || maxStaleness === Infinity,
)

/** The latest acquisition of each lock by one loop. */
type LockTokens = Map<string, { token: number; owner: number }>

type VersionedOutput = readonly [value: number | null, version: number]

/** What one client has seen, and the number of its last command. */
interface Progress {
  last: number
  /** For each key, the highest version or sum that the client was told. */
  readonly seen: Map<string, number>
  readonly order: ProgramOrder
}

/** Clients that use a {@link StoreMachine} and record their history. Each value is used only once in the run. */
export class StoreWorkload implements Workload {
  readonly judge: StoreJudge = new StoreJudge()
  private readonly settings: StoreWorkloadSettings
  private readonly kinds: readonly Kind[]
  private readonly ports: WorkloadPorts
  private readonly journal: EventJournal
  private readonly used = new Map<Kind, number>()
  private readonly appliedAt: (number | undefined)[] = []
  /** For each register, the highest version that any client was told. */
  private readonly floors = new Map<string, number>()
  private readonly submitted = new Map<number, string>()
  private readonly deniedIds: number[] = []
  private readonly lastSeen = new Map<string, number>()
  private lastId = 0
  readonly counts: { acknowledged: number; failed: number; unknown: number } = { acknowledged: 0, failed: 0, unknown: 0 }

  constructor(settings: StoreWorkloadSettings, ports: WorkloadPorts) {
    this.settings = settings
    this.kinds = kindsOf(settings)
    this.ports = ports
    this.journal = new EventJournal({
      mayLose: settings.maxEventsPerSession < plentyOfEvents,
      fail: (invariant, text) => ports.fail(invariant, text),
    })
  }

  machine(member: string): StoreMachine {
    return new StoreMachine(
      (invariant, text) => this.ports.fail(invariant, `${member}: ${text}`),
      (id, index) => {
        const first = this.appliedAt[id]
        if (first === undefined) this.appliedAt[id] = index
        else if (first !== index)
          this.ports.fail('exactly-once', `command ${id} took effect at ${first}, and at ${member} at ${index}`)
      },
      (session, number, index) => this.journal.told(session, number, index),
    )
  }

  async program(world: ClientWorld): Promise<void> {
    while (world.mayStart) {
      const client = await this.open(world)
      if (client === undefined) continue

      this.watchForEarlyExpiry(client, world.name)
      if (this.settings.hasEvents) this.journal.watch(client, world.name)

      const progress: Progress = { last: 0, seen: new Map(), order: new ProgramOrder() }
      const loops = Array.from({ length: this.settings.loops }, (_, at) =>
        this.loop(client, progress, `${world.name}.${at}`, world),
      )

      if (this.settings.readLevels === 'all') loops.push(this.readOnly(client, progress, `${world.name}.reader`, world))
      await Promise.all(loops)
      await client.close()
    }
  }

  /** After the run: the history must be linearizable, and no command may have taken effect that was reported as not applied. */
  end(): void {
    for (const id of this.deniedIds) {
      const index = this.appliedAt[id]
      if (index !== undefined)
        this.ports.fail('truthful-errors', `command ${id} was reported as not applied, but took effect at ${index}`)
    }

    const verdict = this.judge.verdict()
    if (verdict !== undefined) this.ports.fail('linearizability', verdict)
  }

  private async open(world: ClientWorld): Promise<ClientCore | undefined> {
    try {
      return await world.open()
    } catch (error) {
      if (!CopycatError.is(error)) this.ports.fail('truthful-errors', `open() fails with ${String(error)}`)
      await world.sleep(100)
      return undefined
    }
  }

  /**
   * `session-lease`: the cluster must not end a session that still lives by the client's own clock, unless an operator has ended
   * it.
   */
  private watchForEarlyExpiry(client: ClientCore, name: string): void {
    let before = client.session.state
    client.onStateChange((state) => {
      const { id } = client.session
      if (state === 'EXPIRED' && before === 'CONNECTED' && !this.ports.wasEndedByOperator(id))
        this.ports.fail('session-lease', `session ${id} of ${name} was ended, but its client had been heard within the timeout`)
      before = state
    })
  }

  private async loop(client: ClientCore, progress: Progress, name: string, world: ClientWorld): Promise<void> {
    const random = world.random as SeededRandom
    const tokens: LockTokens = new Map()

    while (world.mayStart && client.isOpen) {
      const { overload, burst, thinkMillis } = this.settings
      const maxPause = this.overloadAt(world.now()) === undefined ? thinkMillis : Math.ceil(thinkMillis / 10)
      await world.sleep(random.integer(maxPause + 1))

      // Sometimes a client closes its session and opens another one; not in an overload, where the load must stay constant.
      if (random.chance(1, 400) && overload === undefined) return
      if (!world.mayStart) return

      const factor = this.overloadAt(world.now())?.factor ?? 1
      const count = random.between(1, burst * factor)
      const operations: Promise<void>[] = []
      for (let at = 0; at < count; at++)
        operations.push(this.operate(client, progress, `${name}.${at}`, this.drawInput(random, tokens), world, tokens))
      await Promise.all(operations)
    }
  }

  private overloadAt(millis: number): Overload | undefined {
    const { overload } = this.settings
    const isActive = overload !== undefined && millis >= overload.fromMillis && millis < overload.untilMillis
    return isActive ? overload : undefined
  }

  /**
   * Only reads, at levels at which a server can answer without another server. This loop continues where a command would wait for
   * a majority, for example at a leader that is cut off.
   */
  private async readOnly(client: ClientCore, progress: Progress, name: string, world: ClientWorld): Promise<void> {
    const random = world.random as SeededRandom
    while (world.mayStart && client.isOpen) {
      await world.sleep(random.integer(this.settings.thinkMillis + 1))
      if (!world.mayStart) return

      const kind = random.pick(['r', 'c', 's'] as const)
      const action = actionsOf[kind].find((candidate) => reads.has(candidate))!
      const input = { action, key: this.drawKey(kind, random), value: random.integer(valuesPerSet), expected: 0 }
      await this.operate(client, progress, name, input, world, new Map(), random.pick(undemanding))
    }
  }

  private drawInput(random: SeededRandom, tokens: LockTokens): StoreInput {
    const kind = random.pick(this.kinds)
    const action = random.chance(1, 100) ? 'fail' : random.pick(actionsOf[kind])
    const key = this.drawKey(kind, random)
    const id = ++this.lastId

    switch (action) {
      case 'cas': {
        // Expect a value that some client was told: it may still be current.
        return { action, key, value: id, expected: this.lastSeen.get(key) ?? 0 }
      }
      case 'insert':
      case 'remove':
      case 'has':
        return { action, key, value: random.integer(valuesPerSet), expected: 0 }
      case 'add':
        return { action, key, value: random.between(1, 9), expected: 0 }
      case 'putFor':
        return { action, key, value: id, expected: random.logBetween(1, 4_000) }
      case 'unlock': {
        const hold = tokens.get(key)
        return { action, key, value: hold?.owner ?? 0, expected: hold?.token ?? 0 }
      }
      default:
        return { action, key, value: id, expected: 0 }
    }
  }

  private drawKey(kind: Kind, random: SeededRandom): string {
    const used = (this.used.get(kind) ?? 0) + 1
    this.used.set(kind, used)

    const perKey = kind === 'q' || kind === 'l' ? operationsPerQueue : operationsPerKey
    const generation = Math.floor(used / (perKey * keysPerKind))
    return `${kind}${generation}.${random.integer(keysPerKind)}`
  }

  private async operate(
    client: ClientCore,
    progress: Progress,
    name: string,
    input: StoreInput,
    world: ClientWorld,
    tokens: LockTokens,
    demanded?: Demand,
  ): Promise<void> {
    const isRead = reads.has(input.action)
    const id = isRead ? 0 : this.lastId
    if (input.value === id) this.submitted.set(id, input.key)

    const startedAt = world.now()
    const floor = this.floors.get(input.key) ?? 0
    const drawsDemand = isRead && this.settings.readLevels === 'all'
    const demand = demanded ?? (drawsDemand ? (world.random as SeededRandom).pick(demands) : undefined)
    const isWeak = demand?.consistency === 'SERIALIZABLE'

    const seen = progress.seen.get(input.key) ?? 0
    const before = progress.last
    const isUnjudged = input.key.startsWith('e') || isWeak || ofEvents.has(input.action)
    const recorded = isUnjudged ? undefined : this.judge.record(name, input, startedAt)
    const Command = freeing.has(input.action) ? Free : Change
    const operation = isRead ? new Look(input) : new Command(input, id, ++progress.last)

    try {
      const timeout = this.settings.overload === undefined ? deadline : deadlineInOverload
      const output = await client.submit<StoreOutput>(operation, demand === undefined ? { timeout } : { ...demand, timeout })
      if (input.action === 'fail')
        this.ports.fail('errors-reach-client', `command ${id} has the result ${String(output)}, but its handler throws`)
      recorded?.ok(output)
      this.counts.acknowledged += 1

      if (!isRead) this.checkAcknowledged(id)
      if (this.settings.hasEvents) this.compareWithEvents(client, input, output, id)
      this.checkMonotonicReads(input, output, seen, progress, name)
      if (!isWeak) this.checkProgramOrder(input, output, isRead ? before : before + 1, progress, name)
      this.checkResult(input, output, isWeak ? 0 : floor, tokens)
    } catch (error) {
      this.handleError(error, input, id, recorded, startedAt)
      if (CopycatError.is(error)) await world.sleep(20)
    }
  }

  /** `program-order`: a strong read shows all that its client had put before it asked, whether or not that was answered yet. */
  private checkProgramOrder(
    { action, key }: StoreInput,
    output: StoreOutput,
    number: number,
    { order }: Progress,
    name: string,
  ): void {
    if (action !== 'get' && action !== 'put') return

    const [, version] = output as VersionedOutput
    const missed = action === 'get' ? order.read(key, number, version) : order.put(key, number, version)
    if (missed !== undefined)
      this.ports.fail('program-order', `${name} read ${key} at version ${missed.read}, but had put version ${missed.put} before`)
  }

  /**
   * `bounded-staleness`: a client never sees an older state than before, at any consistency level and from any server. A command
   * may be answered late, so it is compared with what the client knew when it sent the command.
   */
  private checkMonotonicReads(
    { action, key }: StoreInput,
    output: StoreOutput,
    seen: number,
    { seen: all }: Progress,
    name: string,
  ): void {
    let position: unknown
    if (action === 'sum' || action === 'add') position = output
    else if (['get', 'put', 'cas', 'putFor'].includes(action)) position = (output as readonly number[])[1]

    if (typeof position !== 'number') return

    const known = reads.has(action) ? (all.get(key) ?? 0) : seen
    if (position < known)
      this.ports.fail(
        'bounded-staleness',
        `${action} of ${key} by ${name} sees ${position}, but the same client has already seen ${known}`,
      )
    all.set(key, Math.max(position, all.get(key) ?? 0))
  }

  /** A subscribed client must have received all events that precede a result. */
  private compareWithEvents({ session }: ClientCore, input: StoreInput, output: StoreOutput, id: number): void {
    // The remaining events of an ended session never arrive.
    if (session.state === 'EXPIRED') return

    if (input.action === 'told' || input.action === 'subscribe') this.journal.counted(session.id, output as number)
    const seen = input.action === 'get' ? (output as VersionedOutput)[1] : this.appliedAt[id]
    if (seen !== undefined) this.journal.answered(session.id, seen, input.action)
  }

  private checkAcknowledged(id: number): void {
    const index = this.appliedAt[id]
    if (index === undefined) this.ports.fail('exactly-once', `command ${id} was acknowledged, but no server has applied it`)
    else this.ports.acknowledged(index, `command ${id}`)
  }

  /**
   * Checks immediately what needs no search: every value was written by a client, and no result is older than what was known
   * before the operation started.
   */
  private checkResult(input: StoreInput, output: StoreOutput, floor: number, tokens: LockTokens): void {
    const { action, key } = input
    if (action === 'lock' && output !== null) tokens.set(key, { token: output as number, owner: input.value })
    if (action === 'pop' && output !== null && this.submitted.get(output as number) !== key)
      this.ports.fail('no-phantom-values', `${key} returned ${String(output)}, which no client has added`)

    if (action !== 'get' && action !== 'put' && action !== 'cas' && action !== 'putFor') return

    const [value, version] = output as VersionedOutput
    if (value !== null && this.submitted.get(value) !== key)
      this.ports.fail('no-phantom-values', `${key} had the value ${value}, which no client has written`)
    if (version < floor)
      this.ports.fail('linearizability', `${action} of ${key} saw version ${version}, but ${floor} was known before it started`)

    this.floors.set(key, Math.max(version, this.floors.get(key) ?? 0))
    this.lastSeen.set(key, action === 'get' ? (value ?? 0) : input.value)
  }

  private handleError(
    error: unknown,
    input: StoreInput,
    id: number,
    recorded: { failed(): void; unknown(): void } | undefined,
    startedAt: number,
  ): void {
    if (!CopycatError.is(error)) {
      this.ports.fail(
        'truthful-errors',
        `${input.action} fails with ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
      )
      return
    }

    if (error.code === 'COPYCAT_QUOTA' && freeing.has(input.action))
      this.ports.fail(
        'operations-succeed',
        `${input.action} of ${input.key} was refused, although it makes room: ${error.message}`,
      )

    if (error.outcome === 'applied' && input.action === 'fail' && error.code === 'COPYCAT_APPLICATION') {
      this.counts.acknowledged += 1
      return
    }

    if (error.outcome === 'not-applied') {
      this.counts.failed += 1
      recorded?.failed()
      if (id !== 0) this.deniedIds.push(id)
    } else {
      this.counts.unknown += 1
      recorded?.unknown()
    }

    this.ports.missed(startedAt, `${input.action} of ${input.key}: ${error.code}, ${error.message}`)
  }
}
