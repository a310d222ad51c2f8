import type { Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import type { DiskFaults } from './disk-faults.ts'
import { lateMicros, type Range } from './disk-options.ts'
import type { FileImage } from './file-image.ts'
import { HeldReads } from './held-reads.ts'
import { folderOf } from './name-table.ts'
import type { ProcessLife } from './process-life.ts'

/** Result of an operation, or the error with which it failed. */
type Outcome<T> = { readonly value: T } | { readonly error: unknown }

/** A sync of a file. It starts the next sync of the same file when it ends. */
interface FileSync {
  readonly readyAt: number
  next: FileSync | undefined
  start: () => void
}

/**
 * Delays the operations of a disk. The disk continues to work while a process is paused or has ended; only the delivery of the
 * result is delayed or dropped.
 */
export class DiskQueue {
  private readonly scheduler: Scheduler
  private readonly faults: DiskFaults
  /** The disk hangs until this virtual time: no sync, and no change of file names or sizes, completes before it. */
  private hangsUntil = 0
  private epochs = 0
  /** The latest pending sync of each file. */
  private readonly lastSyncs = new Map<FileImage, FileSync>()
  private held: HeldReads[] = []

  constructor(scheduler: Scheduler, faults: DiskFaults) {
    this.scheduler = scheduler
    this.faults = faults
  }

  hangUntil(time: number): void {
    this.hangsUntil = time
  }

  /** From now on, reads of the files in this folder wait until they are released. */
  holdReads(folder: string): HeldReads {
    const held = new HeldReads(folder)
    this.held = [...this.held.filter(({ isReleased }) => !isReleased), held]
    return held
  }

  releaseReads(): void {
    for (const held of this.held) held.release()
  }

  /** Drops all pending operations. */
  restart(): void {
    this.epochs += 1
    this.lastSyncs.clear()
  }

  /** Number of power losses and disk replacements so far. */
  get epoch(): number {
    return this.epochs
  }

  /** Runs a read-only operation after the simulated read latency, unless the process has ended by then. */
  answer<T>(life: ProcessLife, work: () => T): Promise<T> {
    const micros = this.draw(this.faults.options.readLatency)
    const { epoch } = this
    return new Promise((resolve, reject) => {
      life.after(micros, () => {
        if (this.epoch === epoch) this.settle(attempt(work), resolve, reject)
      })
    })
  }

  /** Like {@link answer}, for the contents of a file. */
  read<T>(life: ProcessLife, path: string, work: () => T): Promise<T> {
    const held = this.held.find(({ folder, isReleased }) => !isReleased && folderOf(path) === folder)
    if (held === undefined) return this.answer(life, work)

    this.faults.count('hang')
    const { epoch } = this

    return new Promise((resolve) => {
      held.add(() => {
        if (this.epoch === epoch) resolve(this.answer(life, work))
      })
    })
  }

  /**
   * Runs an operation that changes file names or sizes. If the process ends first, the change may or may not happen, but never
   * after the process has been restarted.
   */
  change<T>(life: ProcessLife, work: () => T): Promise<T> {
    return this.later(life, this.faults.options.changeLatency, () => {
      const happens = life.isAlive || (!life.isSucceeded && this.faults.random('latency').chance(1, 2))
      return happens ? attempt(work) : undefined
    })
  }

  /** Runs a sync. It continues even if the process ends. */
  sync<T>(life: ProcessLife, work: () => T): Promise<T> {
    return this.later(life, this.faults.options.syncLatency, () => attempt(work))
  }

  /** Runs a sync of a file. The syncs of one file end in the order of their calls. */
  syncFile(life: ProcessLife, image: FileImage, work: () => void): Promise<void> {
    const before = this.lastSyncs.get(image)
    const readyAt = this.scheduler.now + this.draw(this.faults.options.syncLatency)
    const sync: FileSync = { readyAt, next: undefined, start: () => {} }
    this.lastSyncs.set(image, sync)

    return new Promise((resolve, reject) => {
      sync.start = () => {
        this.runAt(sync.readyAt, () => {
          const outcome = attempt(work)
          if (this.lastSyncs.get(image) === sync) this.lastSyncs.delete(image)
          sync.next?.start()
          this.tell(life, () => this.settle(outcome, resolve, reject))
        })
      }
      if (before === undefined) sync.start()
      else before.next = sync
    })
  }

  private later<T>(life: ProcessLife, range: Range, work: () => Outcome<T> | undefined): Promise<T> {
    const time = this.scheduler.now + this.draw(range)
    return new Promise((resolve, reject) => {
      this.runAt(time, () => {
        const outcome = work()
        if (outcome !== undefined) this.tell(life, () => this.settle(outcome, resolve, reject))
      })
    })
  }

  /** Calls `run` at `time`, or later when the disk stops hanging. Does not call it if the power was lost meanwhile. */
  private runAt(time: number, run: () => void): void {
    const { epoch } = this
    let hung = false
    const event = (): void => {
      if (this.epoch !== epoch) return
      if (this.hangsUntil > this.scheduler.now) {
        if (!hung) this.faults.count('hang')
        hung = true
        this.scheduler.at(this.hangsUntil, 'io', undefined, event)
      } else run()
    }

    this.scheduler.at(time, 'io', undefined, event)
  }

  /** Calls `run` in the process immediately, or when it resumes from a pause. */
  private tell(life: ProcessLife, run: () => void): void {
    if (!life.now(run)) life.after(0, run)
  }

  private draw(range: Range): number {
    const micros = this.faults.micros(range)
    if (micros >= lateMicros) this.faults.count('latency')
    return micros
  }

  private settle<T>(outcome: Outcome<T>, resolve: (value: T) => void, reject: (error: unknown) => void): void {
    if ('value' in outcome) resolve(outcome.value)
    else reject(outcome.error)
  }
}

function attempt<T>(work: () => T): Outcome<T> {
  try {
    return { value: work() }
  } catch (error) {
    return { error }
  }
}
