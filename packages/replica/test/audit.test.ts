import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { AdminClient } from '@copycat/client'
import { decodeResponse, encodeAdminCall, encodeRegisterRequest, encodeSnapshotRead, MessageType } from '@copycat/protocol/wire'
import { auditChannel, type AuditEvent } from '@copycat/replicated-state'
import { DistributedMap } from '@copycat/resources-collections'
import { expect, it, onTestFinished } from 'vitest'
import { openCluster, time, transportOn } from './clusters.ts'

function auditEvents(): AuditEvent[] {
  const events: AuditEvent[] = []
  const listener = (event: unknown): void => void events.push(event as AuditEvent)
  subscribe(auditChannel, listener)
  onTestFinished(() => void unsubscribe(auditChannel, listener))
  return events
}

it('all members report a deletion, and one reports what an operator changed, but not what was refused or read', async () => {
  const events = auditEvents()
  const { network, members, replicas } = await openCluster(3)
  await using admin = new AdminClient({ members, name: 'ann', context: time().context, transport: transportOn(network) })

  await replicas[0]!.create('/carts', DistributedMap)
  await replicas[0]!.delete('/carts')
  await admin.sessions()
  await expect(admin.setLimits({ maxSessions: -1 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

  await admin.setLimits({ maxSessions: 500 })
  const leader = await admin.transferLeadership()
  const leaving = replicas.find(({ server }) => server.memberId === leader)!
  await leaving.server.cluster.leave()

  const deletions = events.filter(({ index }) => index > 0)
  expect(deletions.map(({ member }) => member).sort((a, b) => a - b)).toEqual([1, 2, 3])
  expect(deletions[0]).toMatchObject({ action: 'delete', path: '/carts', details: 'map', origin: { address: 'member 1' } })
  expect(events.filter(({ index }) => index === 0)).toMatchObject([
    { action: 'setLimits', details: '{"maxSessions":500}', origin: { name: 'ann' } },
    { action: 'transferLeadership' },
    { action: 'remove', member: leader, origin: { address: `member ${leader}` } },
  ])
})

it('a hostile program gets no long or unprintable name, and cannot read a snapshot unrecorded', async () => {
  const events = auditEvents()
  const { network, members, replicas } = await openCluster(1)
  const { cluster } = replicas[0]!.server
  const transport = transportOn(network)
  const connection = await transport.connect(members[0]!)

  const ask = async (type: number, bytes: Uint8Array) =>
    decodeResponse(await connection.request(type, [bytes], { timeout: 5_000 }))
  const name = `\n${'x'.repeat(100_000)}`
  const kept = `\\u000a${'x'.repeat(94)}`
  const key = new Uint8Array(16)

  await ask(MessageType.register, encodeRegisterRequest({ key, timeout: 0, replaces: 0, replacedKey: key, name }))
  expect((await cluster.sessions()).at(-1)!.name).toBe(kept)

  await ask(MessageType.admin, encodeAdminCall({ method: 'snapshot', args: [], name }))
  const index = replicas[0]!.server.status.snapshotIndex
  for (const offset of [1, 2]) await ask(MessageType.readSnapshot, encodeSnapshotRead({ index, offset }))
  expect(events).toMatchObject([{ action: 'backup', origin: { name: kept } }])

  await transport.close()
})
