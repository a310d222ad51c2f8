import { ForbiddenError } from '@copycat/protocol'
import {
  commandFrameHeaderBytes,
  encodeCommandFrameHeader,
  finishRecord,
  recordEnd,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/internal'
import { describe, expect, it } from 'vitest'
import { memberCaller } from '../../src/auth/permissions.ts'
import { CommandChecks } from '../../src/commands/command-checks.ts'
import type { ReplicatedLog } from '../../src/interfaces/replicated-log.ts'
import { fake } from '../fake.ts'

/** A frame of so many commands, each with so many bytes. */
function frameOf(session: number, firstSequence: number, count: number, payloadBytes: number): Uint8Array {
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

describe('a frame of commands that takes more than a block', () => {
  it('is taken in parts when the reasons why its commands are refused are long', () => {
    const denied = new ForbiddenError('no'.repeat(500))
    const state = { admit: () => denied, accessOf: () => undefined }
    const maxBlockBytes = 256 * 1024
    const log = fake<ReplicatedLog>({
      maxBlockBytes,
      core: fake({ configuration: { servers: [], settings: { leases: false } } }),
    })
    const checks = new CommandChecks(log, fake(state), fake({ checkReserve: () => {}, growthCheck: () => undefined }), fake({}))
    const frame = frameOf(1, 1, 16_000, 1)
    const { body, count } = checks.checked(frame, new DataView(frame.buffer), commandFrameHeaderBytes, memberCaller)
    expect(body.length).toBeLessThanOrEqual(maxBlockBytes)
    expect(body.length).toBeGreaterThan(maxBlockBytes - 2_000)
    let [records, at] = [0, 0]
    for (const view = new DataView(body.buffer, body.byteOffset); at < body.length; records++) at = recordEnd(view, at)
    expect([records, at]).toEqual([count, body.length])
  })
})
