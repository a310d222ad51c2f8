import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { countWork } from '../src/load/work-counter.ts'

const noMember = (): number => 0

it('counts allocated bytes, even if they have been collected since', () => {
  const stop = countWork(noMember)
  let kept: number[] = []

  // Each array takes about 8,000 bytes.
  for (let count = 0; count < 10_000; count++) kept = new Array<number>(1_000).fill(0.5 + kept.length)

  expect(stop().allocatedBytes).toBeGreaterThan(80e6)
})

it('counts the parts that are sent together as one message', async () => {
  const server = createServer((peer) => peer.resume()).listen(0, '127.0.0.1')

  await once(server, 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(socket, 'connect')
  const stop = countWork(noMember)

  socket.write('alone')
  socket.cork()
  socket.write('one')
  socket.write('other')
  socket.uncork()

  const { messages } = stop()
  socket.end()

  expect(messages).toBe(2)
})
