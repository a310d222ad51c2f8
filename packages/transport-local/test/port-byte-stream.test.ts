import { expect, it, onTestFinished, vi } from 'vitest'
import { PortByteStream } from '../src/port-byte-stream.ts'

it("sends bytes without detaching their buffer, which would slow the application's typed arrays", async () => {
  const { port1, port2 } = new MessageChannel()
  const sender = new PortByteStream(port1, 'receiver')
  const receiver = new PortByteStream(port2, 'sender')
  onTestFinished(() => sender.destroy())
  const post = vi.spyOn(port1, 'postMessage')
  const received = new Promise<Uint8Array>((resolve) => receiver.onData(resolve))

  sender.write([Uint8Array.of(1, 2), Uint8Array.of(3)])

  expect([...(await received)]).toEqual([1, 2, 3])
  expect(post.mock.calls[0]![0]).toMatchObject({ buffer: { detached: false } })
})
