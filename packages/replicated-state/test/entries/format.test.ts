import type { Block, Configuration } from '@copycat/raft-types'
import { describeGolden, type Sample, sample } from '@copycat-tooling/vitest-config/golden'
import { decodeClockChange, encodeClockChange } from '../../src/entries/clock-change.ts'
import { decodeConfiguration, encodeConfiguration } from '../../src/entries/configuration.ts'
import { type ControlRecord, decodeControlRecord, encodeControlRecord } from '../../src/entries/control-record.ts'
import { decodeSessionRecord, encodeSessionRecord, type SessionRecord } from '../../src/entries/session-record.ts'
import { fake } from '../fake.ts'

const configuration = (value: Configuration): Sample => sample(value, encodeConfiguration, decodeConfiguration)
const control = (value: ControlRecord): Sample => sample(value, encodeControlRecord, decodeControlRecord)
const session = (value: SessionRecord): Sample =>
  sample(value, encodeSessionRecord, (bytes) => decodeSessionRecord(bytes, new DataView(bytes.buffer), 0))

const origin = { account: 'web', name: 'wéb-1', address: 'h:1' }
const server = { incarnation: 'a1', id: 1, host: 'hé', port: 5001 }

// The bodies of blocks. `@copycat/protocol` has those of commands.
describeGolden(new URL('../golden/formats.json', import.meta.url), {
  configuration: configuration({ servers: [{ ...server, role: 'voter' }], settings: { leases: false } }),
  'configuration with all parts': configuration({
    servers: [
      { ...server, role: 'voter', targetRole: 'removed' },
      { ...server, id: 2, role: 'voter', targetRole: 'learner' },
      { ...server, id: 3, role: 'learner', targetRole: 'voter' },
      { ...server, id: 4, incarnation: '', role: 'learner', isPromotionDeferred: true },
    ],
    isJoint: true,
    removedIds: [5, 6],
    settings: {
      leases: true,
      assignedIds: [{ id: 7, host: 'box7', port: 5_001 }],
      limits: { maxEntrySize: 1, maxSessions: 2, maxEventsPerSession: 3, maxUnacknowledgedBytes: 4, maxStateBytes: 5 },
      limitedClients: [
        ['web', { maxSessions: 6, maxUnacknowledgedBytes: 7, maxOperationsPerSecond: 8 }],
        ['ops', {}],
      ],
    },
  }),
  register: session({ kind: 'register', client: new Uint8Array(16).fill(9), timeout: 5_000, replaces: 300, origin }),
  'keep-alive': session({ kind: 'keepAlive', session: 300, acknowledgedSequence: 7, eventIndex: 2 ** 40 }),
  unregister: session({ kind: 'unregister', session: 300 }),
  disconnect: session({ kind: 'disconnect', session: 300 }),
  reconnect: session({ kind: 'reconnect', session: 300 }),
  expire: session({ kind: 'expire', session: 300, lastRenewal: 301 }),
  'end by an operator': session({ kind: 'end', session: 300 }),
  'clock change': sample({ from: -1.5, to: 2_000 }, encodeClockChange, (body) =>
    decodeClockChange(fake<Block>({ kind: 'tick', body })),
  ),
  capabilities: control({
    kind: 'capabilities',
    active: new Map([['map', { revision: 2, operations: new Map([['put', 1]]) }]]),
  }),
  'state hash': control({
    kind: 'stateHash',
    format: 1,
    hashes: [
      { index: 7, hash: 2 ** 32 - 1 },
      { index: 300, hash: 5 },
    ],
  }),
  'memory alarm': control({ kind: 'alarms', alarms: { isMemoryFull: true, isDiskFull: false, resources: new Set([300]) } }),
  'disk alarm': control({ kind: 'alarms', alarms: { isMemoryFull: false, isDiskFull: true, resources: new Set() } }),
})
