// @module-tag lengthy
import { VirtualTime } from '@copycat-tooling/virtual-time'
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { type LogIndex, type Random, silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import type { Log } from '../../src/log/log.ts'
import type { MemberStorage } from '../../src/member/member-storage.ts'
import { snapshotEndBytes, snapshotHeaderBytes } from '../../src/snapshot/snapshot-format.ts'
import { randomOf } from '../random-of.ts'
import { bootstrapAlone, sync } from '../steps.ts'

const restarts = 4
const stepsPerProcess = 60

/** What a log holds. Each block has one entry, which is described by its term and the checksum of its body. */
interface LogState {
  readonly start: LogIndex
  readonly entries: readonly string[]
}

/** The files follow the calls in order, so a crash may leave any state since the last one that a sync has acknowledged. */
class LogModel {
  private readonly states: LogState[]
  private acknowledged = 0

  constructor(recovered: LogState) {
    this.states = [recovered]
  }

  get current(): LogState {
    return this.states.at(-1)!
  }

  get possibleAfterCrash(): readonly LogState[] {
    return this.states.slice(this.acknowledged)
  }

  append(entry: string): void {
    const { start, entries } = this.current
    this.states.push({ start, entries: [...entries, entry] })
  }

  /** A truncation works from the end backwards, and a crash may interrupt it. */
  truncate(count: number): void {
    const { start, entries } = this.current
    for (let removed = 1; removed <= count; removed++) this.states.push({ start, entries: entries.slice(0, -removed) })
  }

  reset(start: LogIndex): void {
    this.states.push({ start, entries: [] })
  }

  /** @returns the function to call when the sync has succeeded. */
  beginSync(): () => void {
    const covered = this.states.length - 1
    return () => {
      this.acknowledged = Math.max(this.acknowledged, covered)
    }
  }
}

/** The disk that a process has left, and the logs that the next one may find on it. */
interface Crash {
  readonly disk: MemoryFileSystem
  readonly possible: readonly LogState[]
}

async function readState(log: Log): Promise<LogState> {
  const { context } = VirtualTime.ofTest()
  const start = log.start.index
  const entries: string[] = []

  for (let index = start + 1; index <= log.lastIndex; index++) {
    const [block] = await log.read(index, 1)
    entries.push(`${block!.term}:${context.checksum(block!.body)}`)
  }
  return { start, entries }
}

/** One process, which makes random calls without waiting for the earlier ones, until it crashes. */
class RandomWriter {
  private readonly time = VirtualTime.ofTest()
  private readonly random: Random
  private readonly disk: MemoryFileSystem
  private readonly member: MemberStorage
  private readonly log: Log
  private readonly model: LogModel
  private term: number
  private hasSyncFailed = false
  private crash: Crash | undefined

  private constructor(random: Random, disk: MemoryFileSystem, member: MemberStorage, log: Log, recovered: LogState) {
    this.random = random
    this.disk = disk
    this.member = member
    this.log = log
    this.model = new LogModel(recovered)
    this.term = log.lastTerm + 1
  }

  static async recover({ disk, possible }: Crash, random: Random): Promise<RandomWriter> {
    const storage = new Storage({ directory: 'data', fileSystem: disk, maxSegmentSize: 4_096 })
    const member = await storage.open({ memberId: 1, context: VirtualTime.ofTest().context, logger: silentLogger })
    if (member.identity.bootstrap === undefined) await bootstrapAlone(member)

    const log = await member.openLog()
    const recovered = await readState(log)
    expect(possible).toContainEqual(recovered)

    return new RandomWriter(random, disk, member, log, recovered)
  }

  async run(): Promise<Crash> {
    const { disk, log } = this
    disk.faults.before = (operation, path) => {
      if (path.includes('/snapshots/')) this.makeRoomForSnapshot()
      this.injectFault(operation)
    }

    for (let step = 0; step < stepsPerProcess && this.crash === undefined; step++) await this.step()

    // A full disk only delays the log. Nothing but a failed sync may stop it.
    delete disk.faults.capacity
    try {
      await sync(log).then(this.model.beginSync())
      expect(log.syncedIndex).toBe(log.lastIndex)

      log.evictBefore(log.lastIndex + 1)
      expect(await readState(log)).toEqual(this.model.current)
    } catch (error) {
      if (!this.hasSyncFailed) throw error
    }

    const crash = this.crash ?? this.captureCrash()
    delete disk.faults.before
    await this.member.close()
    return crash
  }

  private async step(): Promise<void> {
    const { random } = this
    const percent = random.integer(100)

    if (percent < 48) this.append()
    else if (percent < 60) this.truncate()
    else if (percent < 65) await this.installSnapshot()
    else if (percent < 80) this.startSync()
    else if (percent < 86) this.toggleFullDisk()
    else if (percent < 92) await this.time.sleep(random.integer(1_200))
    else await this.letFilesProgress()
  }

  private append(): void {
    const { log, random, term } = this
    const body = new Uint8Array(1 + random.integer(2_500)).fill(random.integer(256))
    const bodyCrc = this.time.context.checksum(body)

    this.model.append(`${term}:${bodyCrc}`)
    log.append({ kind: 'commands', firstIndex: log.lastIndex + 1, count: 1, term, time: 1, body, bodyCrc })
  }

  private truncate(): void {
    const count = Math.min(1 + this.random.integer(5), this.model.current.entries.length)
    this.term += 1

    this.model.truncate(count)
    this.log.truncate(this.log.lastIndex + 1 - count)
  }

  /** The snapshot is ahead of the log or conflicts with it, so recovery resets the log as soon as the snapshot is on disk. */
  private async installSnapshot(): Promise<void> {
    const { start, entries } = this.model.current
    this.term += 1
    const position = { index: start + 1 + this.random.integer(entries.length + 5), term: this.term }

    this.model.reset(position.index)
    try {
      const snapshot = await this.member.snapshots.create(position)
      await snapshot.publish()
      this.log.reset(position)
    } catch (error) {
      if (!this.hasSyncFailed) throw error
      this.crash ??= this.captureCrash()
    }
  }

  /** A snapshot always fits, because one that doesn't would leave the log alone. */
  private makeRoomForSnapshot(): void {
    const { faults, usedBytes } = this.disk
    if (faults.capacity !== undefined)
      faults.capacity = Math.max(faults.capacity, usedBytes + snapshotHeaderBytes + snapshotEndBytes)
  }

  private startSync(): void {
    const acknowledge = this.model.beginSync()
    this.log.sync((error) => {
      if (error === undefined) acknowledge()
    })
  }

  private toggleFullDisk(): void {
    const { faults, usedBytes } = this.disk
    if (faults.capacity === undefined) faults.capacity = usedBytes
    else delete faults.capacity
  }

  /** The disk works in microtasks, so the next call arrives in the middle of an operation. */
  private async letFilesProgress(): Promise<void> {
    for (let left = this.random.integer(40); left > 0; left--) await Promise.resolve()
  }

  private injectFault(operation: string): void {
    if (this.random.integer(200) === 0) this.crash ??= this.captureCrash()
    if (operation !== 'sync' || this.random.integer(200) !== 0) return

    this.hasSyncFailed = true
    throw Object.assign(new Error('EIO: the sync failed'), { code: 'EIO' })
  }

  /** What a kill, a power cut, or a power cut with torn writes would leave at this moment. */
  private captureCrash(): Crash {
    const disk = this.disk.copy()
    const kind = (['kill', 'power cut', 'torn writes'] as const)[this.random.integer(3)]
    if (kind !== 'kill') disk.powerCut(kind === 'torn writes' ? this.random : undefined)

    return { disk, possible: this.model.possibleAfterCrash }
  }
}

describe('a log under random calls, full disks, failed syncs and crashes', () => {
  const seeds = Array.from({ length: runCount(200) }, (_, at) => at + 1)

  it.each(seeds)('agrees with its model, seed %i', async (seed) => {
    const random = randomOf(seed)
    let crash: Crash = { disk: new MemoryFileSystem(), possible: [{ start: 0, entries: [] }] }

    for (let start = 0; start <= restarts; start++) {
      const writer = await RandomWriter.recover(crash, random)
      crash = await writer.run()
    }
  })
})
