import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { IdleConnections } from '../src/idle-connections.ts'

it('a connection without a request is closed once its HTTP server is, and one with a request stays open', async () => {
  const connections = new IdleConnections()
  onTestFinished(() => connections.stopWatching())
  const server = createServer().listen(0, '127.0.0.1')

  await once(server, 'listening')

  const open = async (): Promise<{ client: Socket; accepted: Socket }> => {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
    onTestFinished(() => void client.destroy())
    const [accepted] = (await once(server, 'connection')) as [Socket]
    return { client, accepted }
  }

  const silent = await open()
  const busy = await open()
  busy.client.write('GET / HTTP/1.1\r\nHost: shop\r\n\r\n')
  await once(server, 'request')
  connections.close()
  expect(silent.accepted.destroyed).toBe(false)

  server.close()
  connections.close()
  expect(silent.accepted.destroyed).toBe(true)
  expect(busy.accepted.destroyed).toBe(false)
})
