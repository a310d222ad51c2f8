import { createServer } from 'node:http'
import { CopycatReplica, drainOnSignals, livenessHandler, readinessHandler } from '@copycat/replica'
import type { CopycatReplicaOptions } from '@copycat/replica'

export async function start(options: CopycatReplicaOptions): Promise<CopycatReplica> {
  const replica = new CopycatReplica(options)
  const isLive = livenessHandler(replica)
  const isReady = readinessHandler(replica)
  const server = createServer((request, response) => {
    const probe = request.url === '/live' ? isLive : isReady
    probe(request, response)
  }).listen(8080)

  drainOnSignals(replica, { before: () => new Promise((closed) => server.close(closed)) })

  return replica.open()
}
