import { CopycatClient } from '@copycat/core'
import { LocalNetwork } from '@copycat/transport-local'
import { ConfigurationError, silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { openCluster, time, transportOn } from './clusters.ts'

function clientIn(network = new LocalNetwork(), more: { openTimeout?: number; recovery?: 'close' } = {}): CopycatClient {
  return new CopycatClient({
    members: ['member-1:5001'],
    transport: transportOn(network),
    context: time().context,
    logger: silentLogger,
    ...more,
  })
}

it('a client is live from its construction to the end of its drain, and ready while it is open', async () => {
  const client = clientIn((await openCluster(1)).network)
  const received: unknown[] = []
  client.onStateChange((state) => received.push(state))
  client.onFailure((failure) => received.push(failure))

  expect(await client.health()).toMatchObject({ isLive: true, isReady: false, problems: [{ code: 'COPYCAT_STARTING' }] })
  await expect(client.exists('/a')).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })

  await Promise.all([client.open(), client.open()])
  expect(await client.health()).toMatchObject({ isLive: true, isReady: true })

  const drained = client.drain()
  const reopening = client.open().catch((error: unknown) => error)
  expect(await client.health()).toMatchObject({ isLive: true, isReady: false })
  expect(await reopening).toMatchObject({ code: 'COPYCAT_CLOSED' })

  await drained
  expect(await client.health()).toMatchObject({ isLive: false, isReady: false })
  await expect(client.open()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  expect(received).toEqual(['CONNECTED', 'CLOSED'])
})

it.each(['drain', 'close'] as const)('%s aborts an opening', async (method) => {
  const client = clientIn()
  const opening = client.open().catch((error: unknown) => error)

  await client[method]()

  expect(await opening).toMatchObject({ code: 'COPYCAT_CLOSED' })
})

it('the constructor checks the options, and a client that could not open is not live', async function theCaller() {
  expect(() => clientIn(undefined, { openTimeout: -1 })).toThrow(ConfigurationError)

  const client = clientIn(undefined, { openTimeout: 1 })
  expect(await client.open().catch((error: Error) => error.stack)).toMatch(/^TimeoutError.*theCaller/s)
  expect((await client.health()).isLive).toBe(false)
})
