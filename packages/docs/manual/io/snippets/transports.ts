import assert from 'node:assert/strict'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'

const network = new LocalNetwork()
const server = new LocalTransport({ network })
const client = new LocalTransport({ network })

// #region request
const greeting = 1 // each message type has a number
await server.listen({ host: 'server-1', port: 5001 }, (connection) => {
  connection.handle(greeting, (bytes, respond) => respond?.([bytes]))
})
const connection = await client.connect({ host: 'server-1', port: 5001 })
const answer = await connection.request(greeting, [new TextEncoder().encode('hello')], { timeout: 1000 })
// #endregion request

assert.equal(new TextDecoder().decode(answer), 'hello')
await client.close()
await server.close()
