import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { type ClientConfiguration, type FromWriter, mapPath } from './client-messages.ts'
import { loadManifests } from './manifests.ts'

/** Commands in flight. */
const inFlight = 64

/** Stores every manifest under a key of its own, and reports the acknowledged ones. */
async function main({ server, root, minEntries }: ClientConfiguration): Promise<void> {
  const entries = await loadManifests(root, minEntries)
  const client = await CopycatClient.open({ members: [server], transport: new TcpTransport() })
  const map = await client.create(mapPath, DistributedMap<string, string>)
  const acknowledged: string[] = []
  const foundPresent: string[] = []
  const start = performance.now()
  let lastAcknowledged = start
  let longestGap = 0
  let next = 0
  const work = async (): Promise<void> => {
    while (next < entries.length) {
      const { key, value } = entries[next++]!
      if (!(await map.setIfAbsent(key, value))) foundPresent.push(key)
      const now = performance.now()
      longestGap = Math.max(longestGap, now - lastAcknowledged)
      lastAcknowledged = now
      acknowledged.push(key)
      if (acknowledged.length % 500 === 0) send({ type: 'progress', acknowledged: acknowledged.length, entries: entries.length })
    }
  }
  await Promise.all(Array.from({ length: inFlight }, work))
  const millis = performance.now() - start
  await client.close()
  send({ type: 'done', acknowledged, foundPresent, millis, longestGap })
}

function send(message: FromWriter): void {
  // The process may disconnect only after the last message was sent.
  process.send?.(message, () => {
    if (message.type === 'done') process.disconnect()
  })
}

process.on('disconnect', () => process.exit())
process.on('SIGINT', () => {})
await main(JSON.parse(process.argv[2]!) as ClientConfiguration)
