// Writes 0, 1, 2, … under one key, until its parent sends a message. It answers with the time at which each number was
// acknowledged, in milliseconds of the monotonic clock that all processes of a machine share.
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'

const members = JSON.parse(process.argv[2]!) as string[]
const client = await CopycatClient.open({ members, transport: new TcpTransport(), sessionTimeout: 30_000 })
const settings = await client.create('/settings', DistributedMap<string, number>)
const acknowledgedAt: number[] = []
process.once('message', () => process.send!(acknowledgedAt))

while (process.connected) {
  await settings.set('count', acknowledgedAt.length, { timeout: 30_000 })
  acknowledgedAt.push(Number(process.hrtime.bigint()) / 1e6)
  await delay(2)
}

await client.close()
