import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { Block, HardState, LogPosition } from '@copycat/raft-types'
import { type LogIndex, silentLogger, SystemContext, type Term } from '@copycat/utils'
import type { Log } from '../src/log/log.ts'
import type { MemberStorage } from '../src/member/member-storage.ts'
import type { StoredSnapshot } from '../src/snapshot/snapshot-store.ts'
import type { LogOwner } from '../src/log/segment-format.ts'
import { tuned } from '@copycat/utils/flow'
import { expect } from 'vitest'

const context = new SystemContext()
const clusterId = '0123456789abcdef0123456789abcdef'

/** An entry: its term, and a text that no other entry has. */
interface Entry {
  readonly term: Term
  readonly text: string
}

/** A log that the files may hold. */
interface Version {
  readonly start: LogPosition
  /** By index. */
  readonly entries: (Entry | undefined)[]
}

/** What a member may find when it opens its directory after a crash. */
export interface Expectation {
  readonly versions: readonly Version[]
  /** Everything up to here is durable, in the log or in a snapshot. */
  readonly durableIndex: LogIndex
  /** The newest snapshot that was published. */
  readonly snapshotIndex: LogIndex
  readonly hardState: HardState
  readonly incarnation: string
  /** Whether the member may have set all of this aside. */
  readonly mayResetAndRejoin: boolean
  /** Whether the disk was full for a while. */
  readonly wasFull?: boolean
}

export interface OpenMember {
  readonly member: MemberStorage
  readonly log: Log
}

/** Opens the directory of a member, as a server does. @param reason why the member starts over; undefined: it does not. */
export async function openMember(fileSystem: MemoryFileSystem, directory: string = 'data', reason?: Error): Promise<OpenMember> {
  const storage = new Storage({ directory, fileSystem, maxSegmentSize: 4_096, ...tuned({ cacheBytes: 500 }) })
  const owner = { memberId: 1, context, logger: silentLogger }
  const member = await (reason === undefined ? storage.open(owner) : storage.resetAndRejoin(owner, reason))
  try {
    await member.storeBootstrap({ clusterId, members: [{ id: 1, incarnation: member.identity.incarnation }] })
    return { member, log: await member.openLog() }
  } catch (error) {
    await member.close()
    throw error
  }
}

/** A member whose files are written by a script, and that knows what they must hold. */
export class RecordedMember {
  readonly fileSystem: MemoryFileSystem
  member!: MemberStorage
  log!: Log
  hardState: HardState = { currentTerm: 0, votedFor: undefined }
  private versions: Version[] = [{ start: { index: 0, term: 0 }, entries: [] }]
  private durableIndex = 0
  /** Where the newest snapshot ends. */
  snapshotIndex = 0
  private mayResetAndRejoin = false
  private texts = 0

  constructor(fileSystem: MemoryFileSystem) {
    this.fileSystem = fileSystem
  }

  /** A copy of what a crash at this moment may leave. */
  get expectation(): Expectation {
    const { durableIndex, snapshotIndex, hardState, mayResetAndRejoin } = this
    return {
      versions: this.versions.map(({ start, entries }) => ({ start, entries: [...entries] })),
      durableIndex,
      snapshotIndex,
      hardState,
      incarnation: this.member?.identity.incarnation ?? '',
      mayResetAndRejoin,
    }
  }

  /** Seeds the checksums of the log. */
  get owner(): LogOwner {
    const { memberId, incarnation } = this.member.identity
    return { clusterId, memberId, incarnation }
  }

  async open(): Promise<void> {
    Object.assign(this, await openMember(this.fileSystem))
  }

  async close(): Promise<void> {
    await this.member.close()
  }

  /** Sets all files aside. */
  async resetAndRejoin(): Promise<void> {
    await this.member.storeHasOthers(true)
    await this.close()
    this.mayResetAndRejoin = true

    // If an earlier attempt failed after it had moved the files, a server would find nothing wrong at its next start.
    const hasMoved = this.fileSystem.contentOf('data/quarantine/identity') !== undefined
    const { member } = await openMember(this.fileSystem, 'data', hasMoved ? undefined : new Error('the test says so'))
    await member.close()
  }

  async vote(term: Term): Promise<void> {
    this.hardState = { currentTerm: term, votedFor: 'a1' }
    await new Promise<void>((resolve, reject) => {
      this.member.storeHardState(this.hardState, (error) => (error === undefined ? resolve() : reject(error)))
    })
  }

  /** Appends a block of as many entries as there are lengths. */
  append(term: Term, lengths: readonly number[]): void {
    const { log } = this
    const firstIndex = log.lastIndex + 1
    const { entries } = this.versions.at(-1)!

    const added = lengths.map((length) => {
      this.texts += 1
      return { term, text: `${this.texts}/`.padEnd(length, 'x') }
    })
    for (const [at, entry] of added.entries()) entries[firstIndex + at] = entry
    log.append(blockOf(firstIndex, added))
  }

  async sync(): Promise<void> {
    const version = this.versions.at(-1)!
    const { lastIndex } = this.log
    await synced(this.log)
    this.versions = this.versions.slice(this.versions.indexOf(version))
    this.durableIndex = lastIndex
  }

  truncate(fromIndex: LogIndex): void {
    const { start, entries } = this.versions.at(-1)!
    this.versions.push({ start, entries: entries.slice(0, fromIndex) })
    this.durableIndex = Math.min(this.durableIndex, fromIndex - 1)
    this.log.truncate(fromIndex)
  }

  /** Takes a snapshot of the state at this entry. */
  async snapshot(index: LogIndex): Promise<void> {
    const position = { index, term: this.log.term(index) }
    const writer = await this.member.snapshots.create(position)
    await discardedOnFailure(writer, () => {
      for (const chunk of stateAt(position)) writer.append(chunk)
    })
    await writer.publish()
    this.snapshotIndex = Math.max(this.snapshotIndex, index)
  }

  /** Receives the snapshot of another member, and puts it in the place of the log. */
  async install(position: LogPosition): Promise<void> {
    const file = await snapshotOfAnother(position)
    const receiver = await this.member.snapshots.receive(position, file.length)
    await discardedOnFailure(receiver, () => {
      for (let offset = 0; offset < file.length; offset += 700) receiver.append(offset, file.subarray(offset, offset + 700))
    })

    // From the moment when the snapshot has its name, recovery puts it in the place of a log that does not fit.
    this.versions.push({ start: position, entries: [] })
    this.durableIndex = Math.min(this.durableIndex, position.index)
    await receiver.publish()
    this.snapshotIndex = Math.max(this.snapshotIndex, position.index)
    this.log.reset(position)
  }
}

/** Discards a snapshot that the disk does not take. */
async function discardedOnFailure(snapshot: { discard(): Promise<void> }, write: () => void): Promise<void> {
  try {
    write()
  } catch (error) {
    await snapshot.discard()
    throw error
  }
}

/** Opens a directory after a crash, checks what is in it, and uses it. */
export async function checkReopened(fileSystem: MemoryFileSystem, expectation: Expectation): Promise<void> {
  const { member, log } = await openMember(fileSystem)

  await checkFound(fileSystem, { member, log }, expectation)
  const { start, lastIndex } = log
  const before = await entriesOf(log)
  const term = log.lastTerm + 1

  // The first two are removed again, so that the files change in every way.
  log.append(
    blockOf(
      lastIndex + 1,
      [0, 1, 2].map((at) => ({ term, text: `lost ${at}`.padEnd(900, 'y') })),
    ),
  )

  await synced(log)
  log.truncate(lastIndex + 2)

  const added = [0, 1, 2, 3].map((at) => ({ term: term + 1, text: `kept ${at}`.padEnd(900, 'z') }))
  log.append(blockOf(lastIndex + 2, added))
  await synced(log)
  await member.close()
  const again = await openMember(fileSystem)

  expect(again.log.start).toEqual(start)
  expect(await entriesOf(again.log)).toEqual([...before, { term, text: 'lost 0'.padEnd(900, 'y') }, ...added])

  await again.member.close()
}

/** Checks that a member has everything, or has set everything aside. */
export async function checkFound(fileSystem: MemoryFileSystem, opened: OpenMember, expectation: Expectation): Promise<void> {
  const hasReset = expectation.mayResetAndRejoin && opened.member.identity.incarnation !== expectation.incarnation
  if (hasReset) await checkQuarantine(fileSystem, opened, expectation)
  else await checkContents(opened.member, opened.log, expectation)
}

/** Checks that a member has nothing left, and that everything is in the folder beside. */
async function checkQuarantine(
  fileSystem: MemoryFileSystem,
  { member, log }: OpenMember,
  expectation: Expectation,
): Promise<void> {
  expect(member.hardState).toEqual({ currentTerm: 0, votedFor: undefined })
  expect(member.snapshots.stored).toEqual([])
  expect(log.start.index).toBe(0)
  expect(log.lastIndex).toBe(0)

  // A full disk takes them away, or the member could not return.
  if (expectation.wasFull === true && !(await fileSystem.list('data/quarantine')).includes('identity')) return

  const former = await openMember(fileSystem, 'data/quarantine')
  expect(former.member.identity.incarnation).toBe(expectation.incarnation)
  expect(former.member.hardState).toEqual(expectation.hardState)

  await checkContents(former.member, former.log, expectation)
  await former.member.close()
}

/** Checks that a member has found everything that was durable, and nothing that was never written. */
export async function checkContents(member: MemberStorage, log: Log, expectation: Expectation): Promise<void> {
  const { stored } = member.snapshots
  const newest = stored[0]?.index ?? 0

  expect(newest).toBeGreaterThanOrEqual(expectation.snapshotIndex)
  expect(log.start.index).toBeLessThanOrEqual(newest)
  expect(log.lastIndex).toBeGreaterThanOrEqual(Math.max(newest, expectation.durableIndex))

  for (const snapshot of stored) await checkState(snapshot)
  await checkEntries(log, expectation)
}

/** Reads a snapshot, and checks that it has the right state. */
export async function checkState(snapshot: StoredSnapshot): Promise<void> {
  const chunks: Uint8Array[] = []
  for await (const chunk of snapshot.chunks()) chunks.push(chunk)

  expect(Buffer.concat(chunks).equals(Buffer.concat(stateAt(snapshot)))).toBe(true)
}

/** Checks that the entries of a log are those that were written. */
export async function checkEntries(log: Log, { versions }: Pick<Expectation, 'versions'>): Promise<void> {
  const found = await entriesOf(log)
  const isSame = ({ start, entries }: Version): boolean =>
    (log.start.index === start.index ? start.term : entries[log.start.index]?.term) === log.start.term
    && found.every(({ term, text }, at) => {
      const entry = entries[log.start.index + 1 + at]
      return entry?.term === term && entry.text === text
    })

  expect(versions.some(isSame), `entries ${log.start.index + 1} to ${log.lastIndex}`).toBe(true)
}

/** The chunks of a snapshot: they depend only on its position. */
function stateAt({ index, term }: LogPosition): readonly Uint8Array[] {
  return [10, 1_000, 300].map((length, at) => new TextEncoder().encode(`${at}: state at ${index}/${term}`.padEnd(length, '.')))
}

const files = new Map<string, Promise<Uint8Array>>()

/** The file of a snapshot that another member has taken. */
export function snapshotOfAnother(position: LogPosition): Promise<Uint8Array> {
  const name = `${position.index}/${position.term}`
  const file = files.get(name) ?? makeSnapshot(position)
  files.set(name, file)
  return file
}

async function makeSnapshot(position: LogPosition): Promise<Uint8Array> {
  const { member } = await openMember(new MemoryFileSystem())
  const writer = await member.snapshots.create(position)
  for (const chunk of stateAt(position)) writer.append(chunk)

  const snapshot = await writer.publish()
  const bytes = await snapshot.read(0, snapshot.size)
  await member.close()
  return bytes
}

async function entriesOf(log: Log): Promise<Entry[]> {
  const entries: Entry[] = []
  while (entries.length < log.lastIndex - log.start.index) {
    for (const { body, term } of await log.read(log.start.index + 1 + entries.length, 2_000)) {
      const view = new DataView(body.buffer, body.byteOffset, body.length)
      for (let at = 0; at < body.length;) {
        const end = at + 4 + view.getUint32(at, true)
        entries.push({ term, text: new TextDecoder().decode(body.subarray(at + 4, end)) })
        at = end
      }
    }
  }

  return entries
}

function blockOf(firstIndex: LogIndex, entries: readonly Entry[]): Block {
  const body = Buffer.concat(
    entries.flatMap(({ text }) => [Uint8Array.from([text.length & 255, text.length >> 8, 0, 0]), new TextEncoder().encode(text)]),
  )
  const { term } = entries[0]!
  return { kind: 'commands', firstIndex, count: entries.length, term, time: firstIndex, body, bodyCrc: context.checksum(body) }
}

function synced(log: Log): Promise<void> {
  return new Promise((resolve, reject) => log.sync((error) => (error === undefined ? resolve() : reject(error))))
}
