import type { Effect, Input, Role } from '@copycat/consensus'
import { StorageCorruptionError } from '@copycat/storage'
import type { Block } from '@copycat/raft-types'
import { silentLogger, SystemContext } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { Driver } from '../../src/replication/driver.ts'
import { OpenBlock } from '../../src/replication/open-block.ts'
import { fake } from '../fake.ts'

const replicate: Effect = {
  type: 'replicate',
  to: 's2',
  term: 3,
  fromIndex: 5,
  prevLogTerm: 3,
  maxBytes: 1_000,
  commitIndex: 4,
  round: 0,
}

const body = new Uint8Array(8)

/** A driver whose core answers each input as `decide` says, and a log whose entries come from the disk when the test says so. */
function drive(decide: (input: Input) => Effect[]) {
  const context = new SystemContext()
  const core = {
    id: 1,
    incarnation: 'a',
    role: 'leader' as Role,
    currentTerm: 3,
    lastIndex: 5,
    commitIndex: 0,
    nextTick: Infinity,
    configuration: { servers: [], settings: { leases: false } },
    refusalOf: () => undefined,
    inputs: [] as Input[],
    step(input: Input): Effect[] {
      this.inputs.push(input)
      return decide(input)
    },
  }

  let resolve: (blocks: readonly Block[]) => void = () => {}
  let reject: (error: Error) => void = () => {}
  const promise = new Promise<readonly Block[]>((...settle) => ([resolve, reject] = settle))
  const read = { promise, resolve, reject }

  const done: string[] = []
  const driver = new Driver(
    core,
    fake({ recent: () => undefined, read: () => read.promise }),
    fake({ send: (to, message) => done.push(`send ${message.type} to ${to}`) }),
    { context, logger: silentLogger },
    {
      lastTime: 0,
      apply: (through) => done.push(`apply ${through}`),
      onTransferChanged: (to) => done.push(`transfer ${to ?? 'over'}`),
      onWritesLost: () => done.push('lostWrites'),
      onRoleChanged: ({ role }) => done.push(role),
      sendSnapshot: ({ to }) => done.push(`snapshot to ${to}`),
      receiveSnapshot: ({ from }) => done.push(`snapshot from ${from}`),
      onSettled() {},
      fail: (error) => done.push(error.message),
    },
  )
  return { core, driver, read, done, context }
}

const block: Block = { kind: 'commands', firstIndex: 5, count: 1, term: 3, time: 1, body, bodyCrc: 0 }

describe('Driver', () => {
  it('sends entries that were read from disk, and reports the last index to the core', async () => {
    const { core, driver, read, done } = drive(({ type }) => (type === 'tick' ? [replicate] : []))

    driver.step({ type: 'tick' })
    read.resolve([block])
    await read.promise

    expect(done).toEqual(['send AppendEntriesRequest to s2'])
    expect(core.inputs.at(-1)).toEqual({ type: 'sent', to: 's2', through: 5, bytes: 520 })
  })

  it.each([
    ['in another term', { currentTerm: 4 }],
    ['out of office', { role: 'follower' as Role }],
  ])(
    'sends nothing that was read for a leadership that has ended (%s), and notifies the core all the same (R1)',
    async (_how, change) => {
      const { core, driver, read, done } = drive(({ type }) => (type === 'tick' ? [replicate] : []))

      driver.step({ type: 'tick' })
      Object.assign(core, change)
      read.resolve([block])
      await read.promise

      expect(done).toEqual([])
      expect(core.inputs.at(-1)).toEqual({ type: 'sent', to: 's2', through: 4, bytes: 0 })
    },
  )

  it('stops when entries are corrupt: a leader that cannot read its log would keep others from getting it (D3)', async () => {
    const { core, driver, read, done } = drive(({ type }) => (type === 'tick' ? [replicate] : []))
    driver.step({ type: 'tick' })

    const told = core.inputs.length
    read.reject(new StorageCorruptionError('data/log/1-1.seg', 8_603, 1_030, 'its block cannot be read back'))
    await Promise.allSettled([read.promise])
    expect(done).toEqual([expect.stringContaining('corrupt')])

    driver.step({ type: 'tick' })
    expect(core.inputs).toHaveLength(told)
  })

  it('refuses only the proposals that are not in the log when it stops', () => {
    const { driver } = drive(() => [])
    const told: unknown[] = []

    driver.openBlock.add('commands', body, 1, (index) => {
      told.push(['logged', index])
      if (index === undefined) return

      driver.openBlock.add('commands', body, 1, (next) => told.push(['queued', next]))
      driver.openBlock.close()
      driver.stop()
    })
    driver.openBlock.close()

    expect(told).toEqual([
      ['logged', 6],
      ['queued', undefined],
    ])
  })

  it('notifies the core when entries cannot be read', async () => {
    const { core, driver, read, done } = drive(({ type }) => (type === 'tick' ? [replicate] : []))

    driver.step({ type: 'tick' })
    read.reject(new Error('input/output error'))

    await expect(read.promise).rejects.toThrow('input/output error')
    expect(done).toEqual([])
    expect(core.inputs.at(-1)).toEqual({ type: 'sent', to: 's2', through: 4, bytes: 0 })
  })

  it.each([
    [3, ['send AppendEntriesResponse to s2']],
    [4, []],
  ])('sends what has waited for the disk if its term is still current (then %i)', (currentTerm, sent) => {
    const persist = { type: 'persist', id: 1, epoch: 1, blocks: [] } as const
    const answer = {
      type: 'AppendEntriesResponse',
      term: 3,
      success: true,
      matchIndex: 5,
      round: 0,
      rejectedIndex: 0,
      hintIndex: 0,
      hintTerm: 0,
    } as const
    const { core, driver, done } = drive(({ type }) =>
      type === 'tick' ? [persist, { type: 'send', to: 's2', message: answer, after: 1 }] : [],
    )

    driver.start({ persist: () => {} })
    expect(done).toEqual([])

    core.currentTerm = currentTerm
    driver.handlePersisted(persist)
    expect(done).toEqual(sent)
  })

  it('sends entries before it applies, and a bare commit index only after it has answered clients', () => {
    const request = {
      type: 'AppendEntriesRequest',
      term: 3,
      prevLogIndex: 5,
      prevLogTerm: 3,
      blocks: [],
      commitIndex: 5,
      round: 0,
    } as const
    const { driver, done } = drive(() => [
      { type: 'send', to: 's2', message: { ...request, respond: false } },
      { type: 'send', to: 's3', message: { ...request, respond: true } },
      { type: 'apply', through: 5 },
    ])

    driver.step({ type: 'tick' })

    expect(done).toEqual(['send AppendEntriesRequest to s3', 'apply 5', 'send AppendEntriesRequest to s2'])
  })

  it('steps down before it applies entries of another leader in place of its own (X5)', () => {
    const { driver, done } = drive(() => [
      { type: 'apply', through: 5 },
      { type: 'role', role: 'follower', term: 4, leader: 2 },
    ])

    driver.step({ type: 'tick' })

    expect(done).toEqual(['follower', 'apply 5'])
  })
})

describe('OpenBlock', () => {
  it('lets a repeated frame wait for the place of the first one, in the same turn and while the block is on its way (X2)', () => {
    const turns: (() => void)[] = []
    const context = Object.assign(new SystemContext(), { nextTurn: (callback: () => void) => turns.push(callback) })
    const told: string[] = []
    let place: ((index: number | undefined) => void) | undefined
    const open = new OpenBlock(context, fake({ now: () => 0 }), {
      isCommitting: false,
      propose: ({ onPlaced }) => void (place = onPlaced),
    })
    open.add('commands', body, 1, (index) => told.push(`placed at ${index}`))
    open.whenPlaced((isLogged) => told.push(`same turn: ${isLogged}`))
    turns.shift()!()
    open.whenPlaced((isLogged) => told.push(`on its way: ${isLogged}`))
    expect(told).toEqual([])

    place!(7)
    open.whenPlaced((isLogged) => told.push(`later: ${isLogged}`))
    expect(told).toEqual(['placed at 7', 'same turn: true', 'on its way: true', 'later: true'])
  })

  it('tells a repeated frame that the first one was not logged', () => {
    const turns: (() => void)[] = []
    const context = Object.assign(new SystemContext(), { nextTurn: (callback: () => void) => turns.push(callback) })
    const told: (boolean | number | undefined)[] = []
    const open = new OpenBlock(context, fake({ now: () => 0 }), {
      isCommitting: false,
      propose: ({ onPlaced }) => onPlaced(undefined),
    })
    open.add('commands', body, 1, (index) => told.push(index))
    open.whenPlaced((isLogged) => told.push(isLogged))
    turns.shift()!()

    expect(told).toEqual([undefined, false])
  })
})
