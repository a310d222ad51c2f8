import { runCount } from '@copycat-tooling/vitest-config/runs'
import { testStateMachine } from '@copycat/executor/conformance'
import { Subscribe } from '@copycat/resource-manager/testing'
import { describe, it } from 'vitest'
import { defineResource, table } from '../src/index.ts'
import { Seats } from './seats.ts'

describe('the seats', () => {
  testStateMachine({
    test: { describe, it },
    create: Seats.stateMachine,
    operation: (random) => {
      const seat = (): string => String(random.integer(12))
      if (random.chance(0.05)) return new Subscribe({ id: random.integer(2), topic: 'freed' })
      if (random.chance(0.3)) return Seats.command('book', { seat: seat(), name: 'Ada' })

      return Seats.command('hold', { seats: [seat(), seat()], ms: 1 + random.integer(3_000) })
    },
    probes: [Seats.query('held'), Seats.query('owner', '0')],
    logs: runCount(6),
    entries: runCount(100),
  })
})

describe('a resource with dates, bytes, a session hook and timers that throw', () => {
  const Files = defineResource({
    name: 'files',
    state: { ended: 0, files: table<{ at: Date; bytes: Uint8Array }>() },
    timers: {
      remove(c, name) {
        if (!c.state.files.delete(name)) throw new Error('there is no such file')
      },
    },
    commands: {
      put: (c, name: string) => c.state.files.set(name, { at: new Date(c.now), bytes: Uint8Array.of(c.session) }),
      removeLater: (c, name: string) => c.timers.remove.set(name, { at: c.now + 100 }),
      remove: (c, name: string) => c.state.files.delete(name),
    },
    queries: { all: (c) => [c.state.ended, ...c.state.files.entries()] },
    allowedOverQuota: ['put', 'remove'],
    onSessionEnd: (c) => void (c.state.ended += c.session),
  })
  testStateMachine({
    test: { describe, it },
    create: Files.stateMachine,
    operation: (random) => Files.command(random.pick(['put', 'removeLater', 'remove']), String(random.integer(1_000) % 5)),
    probes: [Files.query('all')],
    logs: runCount(4),
    entries: runCount(100),
  })
})
