import { finishRecord, recordHeaderBytes, writeRecordHeader } from '@copycat/protocol/wire'
import { encodeSessionRecord, ReplicatedState } from '@copycat/replicated-state'
import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import type { Block } from '@copycat/raft-types'
import type { Log } from '@copycat/storage'
import { type Context, type LogIndex, silentLogger, SystemContext } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { Applier } from '../../src/replication/applier.ts'
import { DiskReads } from '../../src/replication/disk-reads.ts'

const session = 1

/** A block of commands of session 1, the first with this sequence; the payload of each begins with its sequence. */
function blockOf(firstIndex: LogIndex, firstSequence: number, count: number, payloadBytes: number = 1): Block {
  const size = recordHeaderBytes + payloadBytes
  const body = new Uint8Array(count * size)
  const view = new DataView(body.buffer)
  for (let at = 0; at < count; at++) {
    body[writeRecordHeader(view, at * size, session, firstSequence + at, undefined)] = firstSequence + at
    finishRecord(view, at * size, (at + 1) * size)
  }

  return { kind: 'commands', firstIndex, count, term: 1, time: 1000 + firstIndex, body, bodyCrc: 0 }
}

interface ApplierRun {
  /** What was told to be applied, with the turn in which. */
  readonly applied: [turn: number, index: LogIndex][]
  /** The turns in which a large command was announced. */
  readonly announced: number[]
  /** Sequences of the commands that were run. */
  readonly commands: number[]
  readonly warnings: string[]
  /** What waits for the next turn of the event loop, and for the disk. */
  readonly turns: (() => void)[]
  readonly reads: (() => void)[]
  readonly state: ReplicatedState
  apply(through: LogIndex): void
  /** As {@link apply}, and all turns that follow from it. */
  run(through: LogIndex): void
}

/** An applier whose handlers take as long as `cost` says, on a clock that nothing else moves. */
function start(
  blocks: readonly Block[],
  cost: (sequence: number) => number,
  diskFrom: LogIndex = Infinity,
  cpuShare = 1,
): ApplierRun {
  const applied: [turn: number, index: LogIndex][] = []
  const announced: number[] = []
  const commands: number[] = []

  const warnings: string[] = []
  const turns: (() => void)[] = []
  const reads: (() => void)[] = []
  let now = 0

  let turn = 0
  const system = new SystemContext()
  const context: Context = {
    monotonic: () => now,
    cpuTime: () => now * cpuShare,
    wall: () => now,
    nextTurn: (callback) => turns.push(callback),
    random: () => system.random(),
    timer: () => ({ cancel: () => {} }),
    execute: (callback) => callback(),
    checksum: () => 0,
    channel: (name) => system.channel(name),
  }

  const runtime: StateMachineRuntime = {
    capabilities: new Map(),
    nextDue: Infinity,
    attach() {},
    admit: () => undefined,
    query: () => undefined,
    advance() {},
    sessionRegistered() {},
    sessionEnded() {},
    growthOf: () => [],
    accessOf: () => undefined,
    stateHash: () => 0,
    snapshot: () => [],
    restoreSessions() {},
    install() {},
    describe: (bytes, at) => `operation ${bytes[at]}`,
    command: (bytes, at) => {
      commands.push(bytes[at]!)
      now += cost(bytes[at]!)
      return undefined
    },
  }

  const logger = { ...silentLogger, warn: (line: string) => warnings.push(line) }
  const state = new ReplicatedState(runtime, { memberId: 1, context, logger })
  const body = encodeSessionRecord({
    kind: 'register',
    client: new Uint8Array(16),
    timeout: 5000,
    replaces: 0,
    origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
  })

  state.apply({ kind: 'session', firstIndex: session, count: 1, term: 1, time: 0, body, bodyCrc: 0 })
  const blocksFrom = (from: LogIndex): readonly Block[] => blocks.filter(({ firstIndex }) => firstIndex >= from)
  const log = {
    lastIndex: Infinity,
    recent: (from: LogIndex) =>
      from >= diskFrom ? undefined : blocksFrom(from).filter(({ firstIndex }) => firstIndex < diskFrom),
    read: (from: LogIndex) => new Promise((resolve) => reads.push(() => resolve(blocksFrom(from)))),
  }

  const applier = new Applier(log as unknown as Log, state, context, new DiskReads({ monotonic: () => 0 }, silentLogger), {
    onLargeCommand: () => announced.push(turn),
    onApplied: (index) => applied.push([turn, index]),
    fail: (error) => {
      throw error
    },
  })

  const apply = (through: LogIndex): void => applier.apply(through)
  const run = (through: LogIndex): void => {
    apply(through)
    for (turn = 1; turns.length > 0; turn++) turns.shift()!()
  }

  return { applied, announced, commands, warnings, turns, reads, state, apply, run }
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1)

const waited =
  'it came from session 1 of "web-1" (client web, from 10.0.0.7:1). '
  + 'Send less data per call or, if the handler is your own, split its work'

describe('Applier', () => {
  it('ends a turn after 20 ms of handlers, in the middle of a block too, and goes on in the next (P4)', () => {
    const { applied, commands, warnings, run } = start([blockOf(2, 1, 100), blockOf(102, 101, 3)], () => 3)

    run(104)

    expect(commands).toEqual(upTo(103))
    expect(applied.at(-1)![1]).toBe(104)

    // Seven of them are 21 ms; an index is told only when all up to it are applied.
    expect(applied.slice(0, 3)).toEqual([
      [0, 8],
      [1, 15],
      [2, 22],
    ])
    expect(applied).toHaveLength(Math.ceil(103 / 7))
    expect(warnings).toEqual([])
  })

  it('announces a large command once, and applies it in the next turn', () => {
    const { applied, announced, commands, run } = start([blockOf(2, 1, 1), blockOf(3, 2, 2, 40_000)], (at) => 30 * (at - 1))

    run(4)

    expect(announced).toEqual([0])
    expect(commands).toEqual([1, 2, 3])
    expect(applied).toEqual([
      [0, 2],
      [1, 3],
      [2, 4],
    ])
  })

  it('does not announce a large block of small commands', () => {
    const { applied, announced, run } = start([blockOf(2, 1, 100, 1_000)], () => 0)
    run(101)

    expect({ announced, applied }).toEqual({ announced: [], applied: [[0, 101]] })
  })

  it('applies what is quick in one turn, whatever the number of blocks (P4)', () => {
    const { applied, commands, run } = start([blockOf(2, 1, 60), blockOf(62, 61, 60)], () => 0.01)

    run(121)

    expect(commands).toEqual(upTo(120))
    expect(applied).toEqual([[0, 121]])
  })

  it('reads newly committed entries only once after a turn that ended exactly with the last entry (P4)', async () => {
    const { commands, turns, reads, apply } = start([blockOf(2, 1, 1), blockOf(3, 2, 1)], () => 25, 3)
    apply(2)
    apply(3)
    while (turns.length > 0) turns.shift()!()
    expect(reads).toHaveLength(1)

    reads[0]!()
    await new Promise((resolve) => setImmediate(resolve))
    expect(commands).toEqual([1, 2])
  })

  it('drops what it has read when a snapshot has brought the state further meanwhile', async () => {
    const blocks = [blockOf(2, 1, 1), blockOf(3, 2, 1), blockOf(4, 3, 1)]
    const ahead = start(blocks.slice(0, 2), () => 0)

    ahead.run(3)
    const { commands, reads, state, apply } = start(blocks, () => 0, 2)
    apply(4)
    state.install(ahead.state.snapshot())

    for (let read = 0; read < reads.length; read += 1) {
      reads[read]!()
      await new Promise((resolve) => setImmediate(resolve))
    }

    expect(commands).toEqual([3])
    expect(state.lastApplied).toBe(4)
  })

  it('names the operation that alone took longer than a turn (P4)', () => {
    const { warnings, state, run } = start([blockOf(2, 1, 3)], (sequence) => (sequence === 2 ? 545 : 2))

    run(4)

    expect(state.slowCommands.latest).toMatchObject([
      { origin: { name: 'web-1' }, index: 3, commands: 1, operation: 'operation 2', millis: 545 },
    ])
    expect(warnings).toEqual([`operation 2 at entry 3 blocked the event loop for 545 ms; ${waited}`])
  })

  it('does not blame an operation for the time in which the process had no processor', () => {
    const { warnings, state, run } = start([blockOf(2, 1, 3)], () => 600, Infinity, 0.01)

    run(4)

    expect(warnings).toEqual([])
    expect(state.slowCommands.latest).toEqual([])
  })

  it('warns of a single slow run only if it is very slow', () => {
    const { warnings, state, run } = start([blockOf(2, 1, 2)], (sequence) => (sequence === 1 ? 150 : 550))

    run(3)

    expect(state.slowCommands.latest).toHaveLength(2)
    expect(warnings).toEqual([expect.stringContaining('blocked the event loop for 550 ms')])
  })

  it('blames the last operation between two clock readings, and the exact one when it is slow again (P4)', () => {
    const { warnings, run } = start([blockOf(2, 1, 100)], (sequence) => (sequence === 50 || sequence === 64 ? 530 : 0.001))

    run(101)

    expect(warnings).toHaveLength(2)
    expect(warnings[0]).toMatch(
      /^one of 32 commands, the last of which is operation 63, at entry 64 blocked the event loop for 530 ms/,
    )
    expect(warnings[1]).toBe(`operation 64 at entry 65 blocked the event loop for 530 ms; ${waited}`)
  })
})
