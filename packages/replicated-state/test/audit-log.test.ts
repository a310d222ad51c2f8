import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { AuditLog } from '../src/audit-log.ts'

it('the audit log publishes every event, and logs a limited number of lines per client that no path can break', () => {
  const lines: string[] = []
  const events: unknown[] = []
  const channel = { hasSubscribers: true, publish: (event: unknown) => void events.push(event) }

  const logger = { ...silentLogger, info: (line: string) => void lines.push(line) }
  const log = new AuditLog({ memberId: 1, context: { monotonic: () => 0, channel: () => channel }, logger })
  const deletion = { index: 1, at: 1, action: 'delete', path: '/a\n"', details: 'map', session: 7 }
  const origin = { name: 'n', address: 'a:1' }

  for (let count = 0; count < 500; count++) log.write({ ...deletion, origin: { ...origin, account: 'web' } })
  log.write({ ...deletion, origin: { ...origin, account: 'ops' } })

  expect(events).toHaveLength(501)
  expect(lines).toHaveLength(101)
  expect(lines[0]).toBe('audit: delete "/a\\n\\"" (map) by session 7 of "n" (client web, from a:1)')
})
