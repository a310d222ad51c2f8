import type { Input, Role, SendSnapshotEffect } from '@copycat/consensus'
import { StorageCorruptionError, type StoredSnapshot } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { DiskReads } from '../../src/replication/disk-reads.ts'
import { SnapshotSender } from '../../src/snapshots/snapshot-sender.ts'
import type { FilledInstallSnapshot } from '../../src/wire/raft-message.ts'
import { fake } from '../fake.ts'

const effect: SendSnapshotEffect = { type: 'sendSnapshot', to: 's2', term: 3, lastIndex: 0, offset: 0, round: 1 }

function snapshot(index: number, { isCorrupt = false } = {}): StoredSnapshot {
  return {
    path: 'file',
    index,
    term: 2,
    size: 100,
    read: (offset, length) =>
      isCorrupt
        ? Promise.reject(new StorageCorruptionError('file', 50, 0, 'a flipped bit'))
        : Promise.resolve(new Uint8Array(Math.min(length, 100 - offset))),
    verify: () => Promise.resolve(),
    chunks: () => {
      throw new Error('not used')
    },
  }
}

function createSender(stored: StoredSnapshot[]) {
  const core = { currentTerm: 3, role: 'leader' as Role }
  const inputs: Input[] = []
  const sent: FilledInstallSnapshot[] = []
  const driver = {
    diskReads: new DiskReads({ monotonic: () => 0 }, silentLogger),
    step: (input: Input) => void inputs.push(input),
    sendNow: (_to: string, message: unknown) => void sent.push(message as FilledInstallSnapshot),
  }

  const renewal = { renew: () => Promise.resolve(void stored.unshift(snapshot(9))) }
  return { core, inputs, sent, sender: new SnapshotSender(fake({ stored }), fake(core), fake(driver), renewal, silentLogger) }
}

it('sends the newest snapshot, and continues the same one at the requested offset', async () => {
  const stored = [snapshot(5)]
  const { sender, sent, inputs } = createSender(stored)

  await sender.send(effect)
  stored.unshift(snapshot(8))
  await sender.send({ ...effect, lastIndex: 5, offset: 60 })
  expect(sent).toMatchObject([
    { lastIndex: 5, offset: 0, size: 100, chunk: new Uint8Array(100) },
    { lastIndex: 5, offset: 60, size: 100, chunk: new Uint8Array(40) },
  ])

  stored.pop()
  await sender.send({ ...effect, lastIndex: 5, offset: 80 })
  expect(sent.at(-1)).toMatchObject({ lastIndex: 8, offset: 0 })
  expect(inputs).toHaveLength(3)
})

it('sends nothing of a corrupt snapshot, but makes a new one', async () => {
  const { sender, sent, inputs } = createSender([snapshot(5, { isCorrupt: true })])
  await sender.send(effect)
  expect(sent).toEqual([])
  expect(inputs).toEqual([{ type: 'snapshotSent', to: 's2', snapshot: undefined }])

  await sender.send(effect)
  expect(sent).toMatchObject([{ lastIndex: 9 }])
})

it('sends nothing after its term', async () => {
  const { core, sender, sent, inputs } = createSender([snapshot(5)])
  core.role = 'follower'

  await sender.send(effect)

  expect(sent).toEqual([])
  expect(inputs).toHaveLength(1)
})
