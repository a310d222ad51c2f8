// A board of tasks that clients assign to each other. Its class is put together from the options that the manual describes.
import { Resource, type ResourceType } from '@copycat/core'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Commit,
  type Executor,
  type SnapshotInstallation,
  SnapshotParts,
  type Snapshottable,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'

export const hookNames = ['onRegister', 'onUnregister', 'onExpire', 'onClose', 'onConnectionChange', 'onClockStepBack'] as const

export interface BoardOptions {
  readonly container: 'Map' | 'VersionedMap' | 'JsonMap'
  /** The field `state`, methods of the class, the same through `SnapshotParts`, or the entries that are not cleaned. */
  readonly snapshot: 'field' | 'methods' | 'parts' | 'entries'
  readonly cleaning: 'none' | 'supersedes' | 'commits'
  readonly hooks: readonly (typeof hookNames)[number][]
  /** Whether the hooks and `owningSessions()` are new in revision 2. */
  readonly addsHooksLater: boolean
  readonly usesDefaultHandler: boolean
  readonly allowedOverQuota: boolean
  readonly deterministic: boolean
}

export interface Task {
  readonly key: string
  /** 0 if nobody holds it. */
  readonly holder: SessionId
  readonly text: string
  readonly reminder?: 'once' | 'chained' | 'repeating' | 'byDate' | undefined
}

type StoredTask = Task & { readonly index: number; readonly commit?: Commit<Assign> }

export class Assign extends Command<void> {
  static readonly operation = 'assign'
  readonly task: Task

  constructor(task: Task) {
    super()
    this.task = task
  }
}

class Remind extends ScheduledCommand<void> {
  static readonly operation = 'remind'
  readonly progress: { key: string; index: number; count: number }

  constructor(progress: Remind['progress']) {
    super()
    this.progress = progress
  }
}

export class Show extends Query<string> {
  static readonly operation = 'show'
}

export class ListHolders extends Query<SessionId[]> {
  static readonly operation = 'listHolders'
}

/** Is told of each call of a hook, even of one that waits for its revision. */
type HookListener = (name: string, session: SessionId) => void

/** The simplest custom snapshot. */
class JsonMap extends Map<string, StoredTask> implements Snapshottable {
  snapshot(): Uint8Array[] {
    return [new TextEncoder().encode(JSON.stringify([...this]))]
  }

  install([chunk]: Iterable<Uint8Array>): void {
    const entries = JSON.parse(new TextDecoder().decode(chunk)) as [string, StoredTask][]

    this.clear()
    for (const [key, task] of entries) this.set(key, task)
  }
}

type Tasks = Map<string, StoredTask> | VersionedMap<StoredTask>

const containers: Record<BoardOptions['container'], new () => Tasks> = { Map, VersionedMap, JsonMap }

class BoardMachine extends StateMachine {
  override readonly compaction: 'entries' | 'state'
  readonly state: { tasks: Tasks }
  readonly #options: BoardOptions
  #executor!: Executor

  constructor(options: BoardOptions) {
    super()
    this.#options = options
    this.compaction = options.snapshot === 'entries' ? 'entries' : 'state'
    this.state = { tasks: new containers[options.container]() }
  }

  get hasActiveHooks(): boolean {
    return !this.#options.addsHooksLater || this.#executor.revision >= 2
  }

  configure(executor: Executor): void {
    const { allowedOverQuota, cleaning, usesDefaultHandler } = this.#options
    this.#executor = executor

    class ConfiguredAssign extends Assign {
      static readonly allowedOverQuota = allowedOverQuota
      static readonly supersedes = ({ task }: Assign) => (cleaning === 'supersedes' ? task.key : undefined)
    }

    executor.register(ConfiguredAssign, (commit) => this.assign(commit), cannotFail)
    executor.register(Show, () => this.show())
    executor.register(ListHolders, () => this.listHolders())
    if (!usesDefaultHandler) return executor.register(Remind, ({ operation }) => this.remind(operation))

    executor.register(Remind)
    executor.register(({ operation }) => (operation instanceof Remind ? this.remind(operation) : 'unknown'))
  }

  override onRevision(revision: number): void {
    this.state.tasks.set('news', { key: 'news', holder: 0, text: `revision ${revision}`, index: 0 })
  }

  listHolders(): SessionId[] {
    // With `entries`, hearing of a session changes the snapshot, so the list has to wait for the revision too.
    if (this.compaction === 'entries' && !this.hasActiveHooks) return []

    return Array.from(this.state.tasks, ([, task]) => task.holder).filter((holder) => holder !== 0)
  }

  runHook(name: BoardOptions['hooks'][number], { id }: ClientSession): void {
    if (!this.hasActiveHooks) return
    this.announce(`${name} ${id}`)

    const { tasks } = this.state
    if (name === 'onRegister') return void tasks.set(`greet ${id}`, { key: `greet ${id}`, holder: id, text: '', index: 0 })

    for (const [key, task] of [...tasks]) {
      if (task.holder !== id) continue

      tasks.delete(key)
      task.commit?.clean()
      this.#executor.supersede(key)
    }
  }

  private assign(commit: Commit<Assign>): void {
    const { index, operation, revision, timeOfDay } = commit
    const { key, text, reminder } = operation.task
    const { tasks } = this.state

    const task = { ...operation.task, text: revision >= 2 ? text.toUpperCase() : text, index }
    tasks.get(key)?.commit?.clean()
    tasks.set(key, this.#options.cleaning === 'commits' ? { ...task, commit } : task)

    const remind = new Remind({ key, index, count: 0 })
    if (reminder === 'byDate') this.#executor.scheduleAt(timeOfDay + 150, remind)
    else if (reminder === 'repeating') this.#executor.schedule({ delay: 30, interval: 70 }, remind)
    else if (reminder !== undefined) this.#executor.schedule(50, remind)
  }

  private remind(operation: Remind): void {
    const { progress } = operation
    progress.count += 1
    this.announce(`reminder ${progress.count} of ${progress.key}`)

    const ownTimer = this.#executor.scheduled().find((timer) => timer.operation === operation)
    const task = this.state.tasks.get(progress.key)
    if (task?.index !== progress.index || progress.count > 3) return ownTimer?.cancel()

    this.state.tasks.set(task.key, { ...task, text: `${progress.count} ${task.text}` })
    if (task.reminder === 'chained') this.#executor.schedule(50, new Remind({ ...progress }))
  }

  private show(): string {
    const tasks = Array.from(this.state.tasks, ([key, { holder, text }]) => `${key} ${holder} ${text.slice(0, 20)}`)
    const timers = this.#executor.scheduled().map(({ due, operation }) => `${due} ${JSON.stringify(operation)}`)
    return [...tasks.sort(), ...timers].join('\n')
  }

  private announce(event: string): void {
    for (const session of this.#executor.context.sessions.values()) session.publish(event)
  }
}

function hookMethods(machine: BoardMachine, { hooks }: BoardOptions, onHook?: HookListener): object {
  const methods = hooks.map((name) => {
    const method = (session: ClientSession): void => {
      onHook?.(name, session.id)
      machine.runHook(name, session)
    }
    return [name, method] as const
  })

  return { ...Object.fromEntries(methods), owningSessions: () => machine.listHolders() }
}

function snapshotMethods(source: Snapshottable): Snapshottable {
  const installInSlices = (chunks: Iterable<Uint8Array>): SnapshotInstallation => source.installInSlices!(chunks)
  return {
    snapshot: () => source.snapshot(),
    install: (chunks) => source.install(chunks),
    ...('installInSlices' in source && { installInSlices }),
  }
}

/** The resource class, as the application's release with this revision has it. */
export function buildBoard(options: BoardOptions, revision: 1 | 2, onHook?: HookListener): ResourceType {
  class Machine extends BoardMachine {
    static override readonly deterministic = options.deterministic
  }

  const stateMachine = (): StateMachine => {
    const machine = new Machine(options)
    const tasks = machine.state.tasks as Snapshottable

    if (revision === 2 || !options.addsHooksLater) Object.assign(machine, hookMethods(machine, options, onHook))
    if (options.snapshot === 'methods') Object.assign(machine, snapshotMethods(tasks))
    if (options.snapshot === 'parts') Object.assign(machine, snapshotMethods(new SnapshotParts(tasks, new JsonMap())))
    return machine
  }

  return Object.assign(class extends Resource {}, { type: 'board', revision, stateMachine })
}

/** Whether the manual allows this combination. */
export function isAllowed({ container, snapshot, cleaning, hooks, addsHooksLater }: BoardOptions): boolean {
  const canStoreCommits = snapshot === 'entries' && container === 'Map'
  if (cleaning === 'commits' && !canStoreCommits) return false

  if (snapshot === 'field') return true
  if (snapshot !== 'entries') return container !== 'Map'

  // A session that has ended must leave nothing behind, so its hooks undo `onRegister` and clean the commands that they undo.
  if (cleaning === 'none' && hooks.length > 0) return false
  if (hooks.includes('onRegister') && (addsHooksLater || !hooks.includes('onClose'))) return false

  return !hooks.includes('onConnectionChange') && !hooks.includes('onClockStepBack')
}
