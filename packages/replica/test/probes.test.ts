import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { LocalNetwork } from '@copycat/transport-local'
import { SystemContext } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatReplica, livenessHandler, readinessHandler } from '../src/index.ts'
import { openCluster, replicaOptions } from './clusters.ts'

// The probes are asked over real sockets, so time is real too.
const context = new SystemContext()

/** Serves the two probes. @returns a function that asks both of them. */
async function serveProbes(replica: CopycatReplica): Promise<() => Promise<{ live: number; ready: number; codes: string[] }>> {
  const handlers = { live: livenessHandler(replica), ready: readinessHandler(replica) }
  const server = createServer((request, response) => handlers[request.url!.slice(1) as 'live' | 'ready'](request, response))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const ask = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${path}`)

  return async () => {
    const live = await ask('live')
    const ready = await ask('ready')
    const { problems } = (await ready.json()) as Awaited<ReturnType<CopycatReplica['health']>>
    return { live: live.status, ready: ready.status, codes: problems.map(({ code }) => code) }
  }
}

it('a replica is live and not ready while it opens, and neither when its opening has failed', async () => {
  const members = [1, 2].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
  const opening = new AbortController()
  const replica = new CopycatReplica({ ...replicaOptions(new LocalNetwork(), members, 1, context), signal: opening.signal })
  const ask = await serveProbes(replica)
  const starting = { live: 200, ready: 503, codes: ['COPYCAT_STARTING'] }

  expect(await ask()).toEqual(starting)

  const opened = replica.open()
  expect(await ask()).toMatchObject({ live: 200, ready: 503 })

  opening.abort()
  await expect(opened).rejects.toThrow()
  expect(await ask()).toMatchObject({ live: 503, ready: 503 })
})

it('a replica is ready until it closes', async () => {
  const { replicas } = await openCluster(1, undefined, { context })
  const replica = replicas[0]!
  const ask = await serveProbes(replica)
  await expect.poll(ask).toEqual({ live: 200, ready: 200, codes: ['COPYCAT_NOT_DURABLE'] })

  await replica.close()
  expect(await ask()).toEqual({ live: 503, ready: 503, codes: ['COPYCAT_CLOSED'] })
})

it('probes reveal no addresses', async () => {
  const problem = { code: 'COPYCAT_MEMBER_MISSING', since: 7 }
  const health = {
    isLive: true,
    isReady: true,
    canWrite: true,
    problems: [{ ...problem, message: 'cannot connect to 10.0.0.2' }],
  }

  for (const handlerOf of [livenessHandler, readinessHandler]) {
    const body = await new Promise<string>((end) =>
      handlerOf({ health: () => Promise.resolve(health) })({}, { writeHead() {}, end }),
    )
    expect(JSON.parse(body)).toEqual({ ...health, problems: [problem] })
  }
})
