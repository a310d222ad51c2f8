import { describe, expect, it } from 'vitest'
import { filled, Machine } from './machine.ts'

/** A disk whose hooks record their calls. */
async function recordingDisk(): Promise<{ machine: Machine; received: string[] }> {
  const machine = new Machine(1)
  await machine.durableFile('data/file', filled(4, 1))

  const received: string[] = []
  Object.assign(machine.disk.hooks, {
    onWritten: (path: string, position: number, bytes: Uint8Array, ticket: number) =>
      received.push(`written ${path} ${position}+${bytes.length} ${ticket}`),
    onDurable: (path: string, ticket: number) => received.push(`durable ${path} ${ticket}`),
    onSyncFailed: (path: string, after: number, through: number) => received.push(`failed ${path} ${after} ${through}`),
    onCreated: (path: string) => received.push(`created ${path}`),
    onRenamed: (from: string, to: string) => received.push(`renamed ${from} ${to}`),
    onRemoved: (path: string) => received.push(`removed ${path}`),
    onCorrupted: (path: string, offset: number, length: number) => received.push(`corrupted ${path} ${offset}+${length}`),
    onReset: () => received.push('reset'),
  })

  return { machine, received }
}

describe('SimDisk: hooks', () => {
  it('report writes, and when they become durable', async () => {
    const { machine, received } = await recordingDisk()
    const file = await machine.done(machine.fileSystem.open('data/file'))

    file.write(filled(3, 2), 4)
    const synced = file.sync()
    file.write(filled(2, 3), 7)
    await machine.done(synced)
    await machine.done(file.sync())

    expect(received).toEqual(['written data/file 4+3 2', 'written data/file 7+2 3', 'durable data/file 2', 'durable data/file 3'])
  })

  it('report which writes a failed sync leaves undecided', async () => {
    const { machine, received } = await recordingDisk()
    const file = await machine.done(machine.fileSystem.open('data/file'))

    file.write(filled(3, 2), 4)
    machine.disk.change({ syncError: 1_000_000 })

    await expect(machine.done(file.sync())).rejects.toMatchObject({ code: 'EIO' })
    expect(received).toEqual(['written data/file 4+3 2', 'failed data/file 1 2'])
  })

  it('report names when they become durable', async () => {
    const { machine, received } = await recordingDisk()
    const { fileSystem } = machine

    await machine.done(fileSystem.open('data/new', { create: true }))
    await machine.done(fileSystem.rename('data/file', 'data/moved'))
    await machine.done(fileSystem.unlink('data/new'))
    expect(received).toEqual([])

    await machine.done(fileSystem.syncDirectory('data'))
    expect(received).toEqual(['created data/new', 'renamed data/file data/moved', 'removed data/new'])
  })

  it('report corruption, and when everything must be read again', async () => {
    const { machine, received } = await recordingDisk()

    machine.disk.rot('data/file', 1, 2)
    machine.disk.powerLoss()
    machine.disk.restore(machine.disk.snapshot())
    machine.disk.wipe()

    expect(received).toEqual(['corrupted data/file 1+2', 'reset', 'reset', 'reset'])
  })
})

describe('SimDisk: views of the durable files', () => {
  it('show what a power loss would certainly leave', async () => {
    const machine = new Machine(1)

    await machine.durableFile('data/file', filled(4, 1))
    const file = await machine.done(machine.fileSystem.open('data/file'))
    file.write(filled(4, 2), 0)
    await machine.done(machine.fileSystem.open('data/new', { create: true }))
    await machine.done(machine.fileSystem.rename('data/file', 'data/moved'))

    expect(machine.disk.durablePaths()).toEqual(['data/file'])
    expect(machine.disk.durableFile('data/file')).toEqual(filled(4, 1))
  })
})
