import { KeyTable, NumberMap, numberAt, numberKey, numberKeyLength } from '@copycat/kit'
import {
  forEachInSlices,
  hashNumber,
  hashText,
  type MemoryUser,
  mixHash,
  SlicedState,
  type SnapshotInstallation,
} from '@copycat/state-machine'
import { type JobState, jobStates, type StoredJob, storedJobField } from '../../formats/records.ts'
import { memoryOfJob } from './job-memory.ts'

/** Estimated bytes of memory of a queue's index, and of one of its lists, without their jobs. */
const indexBytes = 400
const listBytes = 600

/** The jobs of one state of one queue, keyed by `score` and `order`. */
export type JobList = NumberMap<StoredJob>

interface QueueIndex {
  readonly byId: KeyTable<StoredJob>
  /** By the position of the state in `jobStates`. Empty lists are dropped. */
  readonly lists: (JobList | undefined)[]
}

/**
 * The jobs of all queues. They are keyed by their serial numbers, because building, sorting and hashing text keys used to be most
 * of the cost of a job. The indexes by id and by state are not in snapshots, and are rebuilt when one is installed.
 */
export class JobTable extends SlicedState implements MemoryUser {
  private readonly bySerial = new NumberMap(storedJobField, { hash: hashJob, bytes: memoryOfJob })
  private readonly queues = new KeyTable<QueueIndex>()
  private listCount = 0

  get(queue: string, id: string): StoredJob | undefined {
    return this.queues.get(queue)?.byId.get(id)
  }

  /** Undefined if no job of the queue has this state. */
  list(queue: string, state: JobState): JobList | undefined {
    return this.queues.get(queue)?.lists[jobStates.indexOf(state)]
  }

  /** @param before the record that `job` replaces, unless it is new. */
  set(job: StoredJob, before?: StoredJob): void {
    this.bySerial.set(job.serial, job)
    const index = this.index(job)
    if (before !== undefined && before.order !== job.order) this.unlist(index, before)
  }

  delete(job: StoredJob): void {
    const index = this.queues.get(job.queue)!
    this.bySerial.delete(job.serial)
    this.unlist(index, job)

    index.byId.delete(job.id)
    if (index.byId.size === 0) this.queues.delete(job.queue)
  }

  memoryBytes(): number {
    return this.bySerial.memoryBytes() + this.queues.size * indexBytes + this.listCount * listBytes
  }

  snapshot(): Iterable<Uint8Array> {
    return this.bySerial.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.queues.clear()
    this.listCount = 0
    yield* this.bySerial.installInSlices(chunks)
    yield* forEachInSlices(this.bySerial.entries(), ({ value }) => void this.index(value))
  }

  private index(job: StoredJob): QueueIndex {
    let index = this.queues.get(job.queue)
    if (index === undefined) {
      index = { byId: new KeyTable(), lists: jobStates.map(() => undefined) }
      this.queues.set(job.queue, index)
    }

    index.byId.set(job.id, job)

    const stateIndex = jobStates.indexOf(job.state)
    if (index.lists[stateIndex] === undefined) this.listCount += 1
    index.lists[stateIndex] ??= new NumberMap(storedJobField, notMeasured)
    index.lists[stateIndex].set(job.score, job, job.order)
    return index
  }

  private unlist({ lists }: QueueIndex, job: StoredJob): void {
    const stateIndex = jobStates.indexOf(job.state)
    lists[stateIndex]!.delete(job.score, job.order)
    if (lists[stateIndex]!.size > 0) return

    lists[stateIndex] = undefined
    this.listCount -= 1
  }
}

/** `bySerial` already hashes and measures the jobs in the lists. */
const notMeasured = { hash: () => 0, bytes: () => 0 }

/** A job's place in the list of its state, as the text that cursors and pages use. Positions sort like the jobs. */
export function positionOf({ score, order }: StoredJob): string {
  return numberKey(score) + numberKey(order)
}

/** The lowest `score` and `order` whose position is at least `text`. */
export function placeOf(text: string): [score: number, order: number] {
  const position = text.padEnd(2 * numberKeyLength, '\0')
  return [numberAt(position, 0), numberAt(position, numberKeyLength) + (text.length > 2 * numberKeyLength ? 1 : 0)]
}

/** Hashes the fields that commands change most. */
function hashJob(job: StoredJob): number {
  const counts = job.attemptsMade + 31 * job.attemptsStarted + 961 * job.stalledCounter + job.logEnd + job.priority
  const place = mixHash(jobStates.indexOf(job.state) + hashNumber(job.score), hashNumber(job.order))
  const output = mixHash(hashText(job.returnValue, 8), hashText(job.token, 8))
  const texts = mixHash(mixHash(hashText(job.id, 8), hashText(job.data, 8)), output)
  return mixHash(mixHash(place, hashNumber(job.lockEnd)), mixHash(hashNumber(counts), texts))
}
