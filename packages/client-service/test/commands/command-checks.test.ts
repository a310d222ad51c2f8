import { ForbiddenError } from '@copycat/protocol'
import {
  commandFrameHeaderBytes,
  encodeCommandFrameHeader,
  finishRecord,
  isRefused,
  recordEnd,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import { SystemContext } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { type Caller, memberCaller, Permissions } from '../../src/auth/permissions.ts'
import { CommandChecks, type SentRecords } from '../../src/commands/command-checks.ts'
import type { ReplicatedLog } from '../../src/interfaces/replicated-log.ts'
import { fake } from '../fake.ts'

/** A frame of so many commands, each with so many bytes. */
function frameOf({
  session,
  firstSequence,
  count,
  payloadBytes,
}: {
  session: number
  firstSequence: number
  count: number
  payloadBytes: number
}): Uint8Array {
  const size = recordHeaderBytes + payloadBytes
  const frame = new Uint8Array(commandFrameHeaderBytes + count * size)
  frame.set(encodeCommandFrameHeader({ session, firstSequence, count }))

  const view = new DataView(frame.buffer)
  for (let record = 0; record < count; record++) {
    const at = commandFrameHeaderBytes + record * size
    writeRecordHeader(view, at, session, firstSequence + record, undefined)
    finishRecord(view, at, at + size)
  }

  return frame
}

function recordsOf(bytes: Uint8Array, caller: Caller): SentRecords {
  return { bytes, view: new DataView(bytes.buffer), start: commandFrameHeaderBytes, caller, maxCount: Infinity, arrivedAt: 0 }
}

describe('a frame of commands for a defined resource', () => {
  /** Checks three commands, each of which takes `millis` to prepare. */
  function check(prepare: (count: number) => 'wait' | undefined, millis = 0, needsAdmin = false) {
    const seen = { prepared: 0, settled: 0 }
    const outcome = { bytes: new Uint8Array(8), keep: () => () => void (seen.settled += 1) }
    const state = {
      broadcastOf: () => undefined,
      admit: () => 'prepare',
      accessOf: () => ({ access: 'write', path: '/a', needsAdmin }),
      preparer: { prepare: () => prepare(++seen.prepared) ?? outcome },
    }

    const log = fake<ReplicatedLog>({
      maxBlockBytes: 1_024,
      core: fake({ configuration: { servers: [], settings: { leases: false } } }),
    })
    const gate = { checkReserve: () => {}, growthCheck: () => undefined }
    const checks = new CommandChecks(log, state as never, fake(gate), { monotonic: () => millis * seen.prepared }, fake({}))
    const frame = frameOf({ session: 1, firstSequence: 1, count: 3, payloadBytes: 1 })

    return {
      seen,
      run: (caller: Caller = memberCaller) => checks.check(recordsOf(frame, caller)),
    }
  }

  it('waits in the middle if a command cannot run yet, or if its handlers have used up their time', () => {
    expect(check(() => undefined).run()).toMatchObject({ count: 3, mustWait: false })
    expect(check((count) => (count === 3 ? 'wait' : undefined)).run()).toMatchObject({ count: 2, mustWait: true })
    expect(check(() => undefined, 1_000).run()).toMatchObject({ count: 1, mustWait: true })
  })

  it('restores nothing for a client of a cluster without permissions, which may use everything but is no administrator', () => {
    const permissions = new Permissions({ memberId: 1, context: new SystemContext(), permissions: [] })
    const client = permissions.of({ role: 'client', name: 'web' }, 'host:1')
    const refuses = (caller: Caller, { needsAdmin }: { needsAdmin: boolean }): boolean =>
      isRefused(check(() => undefined, 0, needsAdmin).run(caller).body, 0)

    expect(refuses(client, { needsAdmin: true })).toBe(true)
    expect(refuses(client, { needsAdmin: false })).toBe(false)
    expect(refuses(memberCaller, { needsAdmin: true })).toBe(false)
  })

  it('gives up its earlier outcomes if an unexpected error keeps them from being logged', () => {
    const { seen, run } = check((count) => (count === 3 ? (JSON.parse('') as never) : undefined))

    expect(run).toThrow(SyntaxError)
    expect(seen.settled).toBe(2)
  })
})

describe('a frame of commands that takes more than a block', () => {
  it('is taken in parts when the reasons why its commands are refused are long', () => {
    const denied = new ForbiddenError('no'.repeat(500))
    const state = { broadcastOf: () => undefined, admit: () => denied, accessOf: () => undefined }

    const maxBlockBytes = 256 * 1024
    const log = fake<ReplicatedLog>({
      maxBlockBytes,
      core: fake({ configuration: { servers: [], settings: { leases: false } } }),
    })
    const checks = new CommandChecks(
      log,
      fake(state),
      fake({ checkReserve: () => {}, growthCheck: () => undefined }),
      fake({}),
      fake({}),
    )
    const frame = frameOf({ session: 1, firstSequence: 1, count: 16_000, payloadBytes: 1 })

    const { body, count } = checks.check(recordsOf(frame, memberCaller))
    expect(body.length).toBeLessThanOrEqual(maxBlockBytes)
    expect(body.length).toBeGreaterThan(maxBlockBytes - 2_000)

    let records = 0
    let at = 0
    for (const view = new DataView(body.buffer, body.byteOffset); at < body.length; records++) at = recordEnd(view, at)
    expect(records).toEqual(count)
    expect(at).toBe(body.length)
  })
})
