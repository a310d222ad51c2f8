import type { Input } from '@copycat/consensus'
import { StorageCorruptionError, StorageFailedError, type StoredSnapshot } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { SnapshotReceiver } from '../../src/snapshots/snapshot-receiver.ts'
import type { FilledInstallSnapshot } from '../../src/wire/raft-message.ts'
import { fake } from '../fake.ts'

const size = 100

/** A chunk of 40 bytes of the snapshot at entry 9, as the leader sends it. */
function chunkAt(offset: number): FilledInstallSnapshot {
  const chunk = new Uint8Array(Math.min(40, size - offset))
  return { type: 'InstallSnapshotRequest', term: 3, lastIndex: 9, lastTerm: 2, size, offset, round: 1, chunk }
}

/** A receiver on a disk that does what a test says. */
function createReceiver() {
  const requestedOffsets: number[] = []
  const installed: number[] = []
  const timers: (() => void)[] = []

  const disk = { isFull: false, isDamaging: false, received: 0 }
  const file = {
    get received() {
      return disk.received
    },
    append(_offset: number, bytes: Uint8Array) {
      if (disk.isFull) throw new StorageFailedError('the disk is full')
      disk.received += bytes.length
    },
    publish: () =>
      disk.isDamaging
        ? Promise.reject(new StorageCorruptionError('file', 50, 0, 'a flipped bit'))
        : Promise.resolve({ index: 9 } as StoredSnapshot),
    discard: () => Promise.resolve(void (disk.received = 0)),
  }

  const driver = { step: (input: Input) => void requestedOffsets.push((input as Input & { type: 'snapshotReceived' }).offset) }
  const progress: number[] = []
  const installer = {
    isStopped: false,
    onProgress: () => void progress.push(disk.received),
    install: ({ index }: StoredSnapshot) => Promise.resolve(void installed.push(index)),
    fail: (error: Error) => {
      throw error
    },
  }

  const context = {
    monotonic: () => 0,
    timer: (_due: number, callback: () => void) => {
      timers.push(callback)
      return { cancel() {} }
    },
  }

  const receiver = new SnapshotReceiver(fake({ receive: () => Promise.resolve(file) }), fake(driver), installer, {
    context,
    logger: silentLogger,
  })
  const receive = (offset: number): Promise<void> =>
    receiver.receive({ type: 'receiveSnapshot', from: 's1', request: chunkAt(offset) })
  return { requestedOffsets, disk, installed, installer, progress, receive, timers }
}

it('asks for one chunk after the other, and installs the snapshot when it is whole', async () => {
  const { requestedOffsets, installed, receive } = createReceiver()

  for (const offset of [0, 40, 80]) {
    expect(installed).toEqual([])
    await receive(offset)
  }

  expect(requestedOffsets).toEqual([40, 80, 100])
  expect(installed).toEqual([9])
})

it('fetches a snapshot again if the disk has corrupted it', async () => {
  const { requestedOffsets, disk, installed, receive } = createReceiver()
  disk.isDamaging = true

  for (const offset of [0, 40, 80]) await receive(offset)
  expect(requestedOffsets).toEqual([40, 80, 0])
  expect(installed).toEqual([])

  disk.isDamaging = false
  for (const offset of [0, 40, 80]) await receive(offset)
  expect(installed).toEqual([9])
})

it('asks for the same chunk a second later when the disk is full', async () => {
  const { requestedOffsets, disk, receive, timers } = createReceiver()
  await receive(0)
  disk.isFull = true
  await receive(40)
  expect(requestedOffsets).toEqual([40])

  timers[0]!()
  expect(requestedOffsets).toEqual([40, 40])
})

it('does not ask again for a chunk that a stopped server could not store', async () => {
  const { requestedOffsets, disk, installer, receive, timers } = createReceiver()
  disk.isFull = true
  installer.isStopped = true

  await receive(0)

  expect({ requestedOffsets, timers }).toEqual({ requestedOffsets: [], timers: [] })
})

it('reports each new chunk as progress, but not a transfer that keeps starting again', async () => {
  const { disk, progress, receive } = createReceiver()
  disk.isDamaging = true

  for (const offset of [0, 40, 80, 0, 40, 80]) await receive(offset)

  expect(progress).toEqual([40, 80, 100])
})
