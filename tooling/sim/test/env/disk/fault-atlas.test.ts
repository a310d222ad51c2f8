import { type Log, type MemberStorage, Storage, StorageCorruptionError } from '@copycat/storage'
import type { Block } from '@copycat/raft-types'
import { silentLogger } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { describe, expect, it } from 'vitest'
import { FaultAtlas } from '../../../src/env/disk/fault-atlas.ts'
import { segmentPaths } from '../../../src/env/disk/log-coverage.ts'
import { Machine } from './machine.ts'

const clusterId = '0123456789abcdef0123456789abcdef'

interface Member {
  readonly storage: MemberStorage
  readonly log: Log
}

async function openMember(machine: Machine): Promise<Member> {
  const storage = new Storage({
    directory: 'data',
    fileSystem: machine.fileSystem,
    maxSegmentSize: 2_048,
    ...tuned({ cacheBytes: 1_000 }),
  })

  const member = await machine.done(storage.open({ memberId: 1, context: machine.context, logger: silentLogger }))
  await machine.done(member.storeBootstrap({ clusterId, members: [{ id: 1, incarnation: member.identity.incarnation }] }))
  return { storage: member, log: await machine.done(member.openLog()) }
}

function blockOf(machine: Machine, firstIndex: number): Block {
  const body = new Uint8Array(200).fill(firstIndex)
  return { kind: 'commands', firstIndex, count: 1, term: 1, time: firstIndex, body, bodyCrc: machine.context.checksum(body) }
}

function synced(log: Log): Promise<void> {
  return new Promise((resolve, reject) => {
    log.sync((error) => (error === undefined ? resolve() : reject(error)))
  })
}

/**
 * One of three members, whose log has `entries` entries. Each one was synced before the next was written. Also an atlas that
 * knows it.
 */
async function memberWith({ entries, seed = 1 }: { entries: number; seed?: number }) {
  const machine = new Machine(seed)
  const { log } = await openMember(machine)
  for (let index = 1; index <= entries; index++) {
    log.append(blockOf(machine, index))
    await machine.done(synced(log))
  }

  const atlas = new FaultAtlas(3)
  machine.disk.guard = atlas.add(1, machine.disk, 'data')
  return { machine, atlas, segments: segmentPaths(machine.disk, 'data/log') }
}

const blockBytes = 264

/** Offset of block `number`, counted from 0, in the segments of these tests. */
const offsetOf = (number: number): number => 512 + number * blockBytes

/** An offset inside the body of a block, just after its header of 64 bytes. */
const inBodyOf = (number: number): number => offsetOf(number) + 64 + 6

/** Size of the file of term and vote: one slot in each of two pages. */
const metaBytes = 4_096 + 512

describe('FaultAtlas: which members may be corrupt', () => {
  it.each([
    [1, 0],
    [2, 0],
    [3, 1],
    [4, 1],
    [5, 2],
    [7, 3],
  ])('of %i members at most %i', (members, most) => {
    const atlas = new FaultAtlas(members)
    let corrupt = 0

    for (let member = 1; member <= members; member++) {
      if (!atlas.allowsCorruption(member)) continue
      atlas.corrupt(member)
      corrupt += 1
    }

    expect(corrupt).toBe(most)
  })

  it('allows more corruption of a member that is already corrupt', () => {
    const atlas = new FaultAtlas(3)

    atlas.corrupt(2)

    expect([1, 2, 3].map((member) => atlas.allowsCorruption(member))).toEqual([false, true, false])
    expect([...atlas.corruptMembers]).toEqual([2])
  })

  it('refuses an older or empty disk for the other members', async () => {
    const { machine, atlas } = await memberWith({ entries: 1 })

    atlas.corrupt(2)
    const snapshot = machine.disk.snapshot()
    machine.process.kill()

    expect(machine.disk.restore(snapshot)).toBe(false)
    expect(machine.disk.wipe()).toBe(false)
    expect(machine.disk.durablePaths()).not.toEqual([])
  })

  it('counts an empty disk as corruption', async () => {
    const { machine, atlas } = await memberWith({ entries: 1 })

    machine.process.kill()

    expect(machine.disk.wipe()).toBe(true)
    expect([...atlas.corruptMembers]).toEqual([1])
  })

  it('allows everything when it is unrestricted', () => {
    const atlas = new FaultAtlas(3, 'unrestricted')
    atlas.corrupt(2)

    expect(atlas.allowsCorruption(1)).toBe(true)
    expect(atlas.mayCorrupt(1, 'data/meta', 0, 1)).toBe(true)
    expect(atlas.mayLose(1, 'data/meta')).toBe(true)
  })
})

describe('FaultAtlas: which bytes may be corrupt', () => {
  it('allows corruption of blocks that a mark in the same segment covers, but not of the last ones', async () => {
    const { machine, segments } = await memberWith({ entries: 4 })

    // The fourth block says that the third one is synced. Nothing says that the fourth one is.
    const hasRotted = [0, 1, 2, 3].map((block) => machine.disk.rot(segments[0]!, inBodyOf(block), 1))
    expect(hasRotted).toEqual([true, false, false, false])

    const other = await memberWith({ entries: 4, seed: 2 })
    expect(other.machine.disk.rot(segments[0]!, inBodyOf(2), 1)).toBe(true)

    const third = await memberWith({ entries: 4, seed: 3 })
    expect(third.machine.disk.rot(segments[0]!, inBodyOf(3), 1)).toBe(false)
    expect(third.machine.disk.rot(segments[0]!, inBodyOf(2), blockBytes)).toBe(false)
  })

  it('allows corruption of the last block once the mark of an idle writer covers it, but not of that mark', async () => {
    const { machine, atlas, segments } = await memberWith({ entries: 4 })

    await machine.pass(3_000_000)

    expect(atlas.mayCorrupt(1, segments[0]!, inBodyOf(3), 1)).toBe(true)
    expect(atlas.mayCorrupt(1, segments[0]!, offsetOf(4) + 10, 1)).toBe(false)
    expect(atlas.mayCorrupt(1, segments[0]!, inBodyOf(3), blockBytes)).toBe(false)
  })

  it('allows no corruption of a mark before a block without a mark: recovery would treat both as unfinished writes', async () => {
    const machine = new Machine(1)
    const { log } = await openMember(machine)

    log.append(blockOf(machine, 1))
    await machine.done(synced(log))
    await machine.pass(3_000_000)
    log.append(blockOf(machine, 2))
    await machine.done(synced(log))

    const atlas = new FaultAtlas(3)
    atlas.add(1, machine.disk, 'data')
    const [segment] = segmentPaths(machine.disk, 'data/log')

    expect(machine.disk.durableFile(segment!)!.subarray(offsetOf(1), offsetOf(1) + 4)).toEqual(
      machine.disk.durableFile(segment!)!.subarray(offsetOf(0), offsetOf(0) + 4),
    )
    expect(atlas.mayCorrupt(1, segment!, inBodyOf(0), 1)).toBe(true)
    expect(atlas.mayCorrupt(1, segment!, offsetOf(1) + 45, 4)).toBe(false)
  })

  it('allows corruption of the header of a segment, of the identity, and of one or both copies of term and vote', async () => {
    const { atlas, segments } = await memberWith({ entries: 4 })
    expect(atlas.mayCorrupt(1, segments[0]!, 100, 4)).toBe(true)
    expect(atlas.mayCorrupt(1, 'data/identity', 3, 1)).toBe(true)

    const ranges = [
      [0, metaBytes],
      [0, 512],
      [4_096, 512],
      [500, 13],
      [4_095, 1],
      [1, metaBytes - 1],
    ] as const

    const allowed = ranges.map(([offset, length]) => atlas.mayCorrupt(1, 'data/meta', offset, length))
    expect(allowed).toEqual([true, true, true, false, false, false])
    expect(atlas.mayCorrupt(1, 'data/other', 0, 1)).toBe(false)
  })

  it('allows to lose a segment only from the middle of the log', async () => {
    const { atlas, segments } = await memberWith({ entries: 16 })

    expect(segments.length).toBeGreaterThan(2)
    expect(segments.map((path) => atlas.mayLose(1, path))).toEqual(segments.map((_, at) => at > 0 && at < segments.length - 1))
    expect(atlas.mayLose(1, 'data/identity')).toBe(true)
    expect(atlas.mayLose(1, 'data/meta')).toBe(true)
    expect(atlas.mayLose(1, 'data/log/spare.tmp')).toBe(false)
  })

  it('allows only corruption that the member notices (D2)', async () => {
    let rotten = 0

    for (let seed = 1; seed <= 60; seed++) {
      const { machine, segments } = await memberWith({ entries: 1 + (seed % 14), seed })
      const path = ['data/identity', 'data/meta', ...segments][seed % (2 + segments.length)]!
      const length = path === 'data/meta' ? metaBytes : 1 + (seed % 5)
      const offset = path === 'data/meta' ? 0 : (seed * 37) % machine.disk.durableFile(path)!.length
      if (!machine.disk.rot(path, offset, length, seed % 2 === 0)) continue

      rotten += 1
      machine.powerCycle()
      await expect(openMember(machine), `${path} ${offset}+${length}`).rejects.toBeInstanceOf(StorageCorruptionError)
    }

    expect(rotten).toBeGreaterThan(15)
  })

  it('allows misdirected writes only where the member notices them (D16)', async () => {
    let pending = 0

    for (let seed = 1; seed <= 40; seed++) {
      const { machine } = await memberWith({ entries: 6, seed })
      machine.restart()
      const { log } = await openMember(machine)
      machine.disk.change({ misdirectedWrite: 300_000 })

      for (let index = 7; index <= 20; index++) {
        log.append(blockOf(machine, index))
        await machine.done(synced(log))
      }
      if (machine.disk.faultCounts.misdirectedWrite === 0) continue

      pending += 1
      machine.disk.change({ misdirectedWrite: 0 })
      machine.powerCycle()
      await expect(openMember(machine), `seed ${seed}`).rejects.toBeInstanceOf(StorageCorruptionError)
    }

    expect(pending).toBeGreaterThan(5)
  })
})

describe('a repaired disk', () => {
  it('has its corrupt and lost files again, and may be corrupt again', async () => {
    const { machine, atlas, segments } = await memberWith({ entries: 30 })
    const before = contentOf(machine)

    machine.process.kill()
    expect(machine.disk.rot(segments[0]!, 0, 100)).toBe(true)

    machine.disk.change({ lostFile: 1_000_000 })
    machine.disk.powerLoss()
    machine.disk.change({ lostFile: 0 })

    expect(contentOf(machine)).not.toEqual(before)
    expect([...atlas.corruptMembers]).toEqual([1])
    expect(machine.disk.repair()).toBe(true)
    expect(contentOf(machine)).toEqual(before)
    expect([...atlas.corruptMembers]).toEqual([])

    machine.restart()
    expect((await openMember(machine)).log.lastIndex).toBe(30)
    expect(machine.disk.repair()).toBe(false)
  })

  it('stays corrupt if a corrupt range was written again', async () => {
    const { machine, atlas, segments } = await memberWith({ entries: 30 })
    expect(machine.disk.rot(segments[0]!, 0, 100)).toBe(true)

    const file = await machine.done(machine.fileSystem.open(segments[0]!))
    file.write(new Uint8Array(100), 0)
    await machine.done(file.sync())
    expect(machine.disk.repair()).toBe(false)
    expect([...atlas.corruptMembers]).toEqual([1])
  })

  it('stays corrupt if it was replaced by an older disk', async () => {
    const { machine, atlas, segments } = await memberWith({ entries: 30 })
    const snapshot = machine.disk.snapshot()

    machine.process.kill()

    expect(machine.disk.rot(segments[0]!, 0, 100)).toBe(true)
    expect(machine.disk.restore(snapshot)).toBe(true)
    expect(machine.disk.repair()).toBe(false)
    expect([...atlas.corruptMembers]).toEqual([1])
  })
})

/** Without unfinished files, and without the one that is never synced. */
function contentOf({ disk }: Machine): Record<string, string> {
  return Object.fromEntries(
    disk
      .durablePaths()
      .filter((path) => !path.endsWith('.tmp') && path !== 'data/acknowledged')
      .sort()
      .map((path) => [path, Buffer.from(disk.durableFile(path)!).toString('base64')]),
  )
}
