import type { Configuration } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { defaultLimits } from '../../src/entries/cluster-limits.ts'
import { decodeConfiguration, encodeConfiguration } from '../../src/entries/configuration.ts'

const configuration: Configuration = {
  servers: [
    { incarnation: 'ab', id: 1, host: 'h', port: 5_001, role: 'voter' },
    { incarnation: '', id: 258, host: 'i', port: 5_002, role: 'learner' },
  ],
  settings: { leases: true },
}

const hex = '01' + '0200' + '026162' + '01000000' + '0168' + '8913' + '00' + '00' + '02010000' + '0169' + '8a13' + '01'
const bytes = new Uint8Array(Buffer.from(hex, 'hex'))

describe('a configuration in the log', () => {
  it('is encoded as its golden bytes, and decoded from them', () => {
    expect(Buffer.from(encodeConfiguration(configuration)).toString('hex')).toBe(hex)
    expect(decodeConfiguration(bytes)).toEqual(configuration)
  })

  it('includes the limits and the assigned ids', () => {
    const settings = {
      leases: false,
      limits: { ...defaultLimits, maxSessions: 7 },
      limitedClients: [['web', { maxSessions: 0, maxOperationsPerSecond: 9 }]] as const,
      assignedIds: [{ id: 3, host: 'j', port: 5_003 }],
    }
    expect(decodeConfiguration(encodeConfiguration({ ...configuration, settings }))).toEqual({ ...configuration, settings })
  })

  it('includes the target role of each server', () => {
    const marks = ['voter', 'learner', 'removed'] as const
    const withPromotionDeferred = { ...configuration.servers[1]!, isPromotionDeferred: true }
    const servers = [...marks.map((targetRole) => ({ ...configuration.servers[0]!, targetRole })), withPromotionDeferred]
    const changing = { ...configuration, servers, isJoint: true }

    expect(decodeConfiguration(encodeConfiguration(changing))).toEqual(changing)
  })

  it.each([
    ['nothing', new Uint8Array(0)],
    ['one that is cut short', bytes.subarray(0, -1)],
    ['one that goes on', new Uint8Array([...bytes, 0])],
    ['an unknown setting', new Uint8Array([8, ...bytes.subarray(1)])],
    ['an unknown role', new Uint8Array([...bytes.subarray(0, -1), 3])],
    ['an unknown mark', new Uint8Array([...bytes.subarray(0, -1), 64])],
  ])('refuses %s', (_, wrong) => {
    expect(() => decodeConfiguration(wrong)).toThrow(expect.objectContaining({ code: 'COPYCAT_PROTOCOL' }) as Error)
  })
})
