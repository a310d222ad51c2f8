import { encodeOk } from '@copycat/protocol/wire'
import type { Address, Connection, Transport } from '@copycat/transport'
import { type Context, joinBytes, silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { PeerLink } from '../../src/peers/peer-link.ts'

/** A link whose dials end when the test says so. */
class Fixture {
  readonly dials: {
    readonly host: string
    readonly succeed: (connection?: object) => void
    readonly fail: () => void
    readonly signal: AbortSignal | undefined
  }[] = []
  readonly retries: (() => void)[] = []
  readonly failures: unknown[] = []
  opened = 0
  closed = 0
  readonly link: PeerLink

  constructor() {
    const connection = {
      isOpen: true,
      maxMessageBytes: Infinity,
      onClose: () => {},
      close: () => {},
      request: () => Promise.resolve(joinBytes(encodeOk())),
    } as unknown as Connection

    const transport = {
      connect: ({ host }: Address, { signal }: { readonly signal?: AbortSignal }) =>
        new Promise((resolve, reject) => {
          signal?.addEventListener('abort', () => reject(new Error('aborted')))
          this.dials.push({
            host,
            succeed: (changes = {}) => resolve({ ...connection, ...changes }),
            fail: () => reject(new Error('refused')),
            signal,
          })
        }),
    } as unknown as Transport

    const context = {
      monotonic: () => 0,
      random: () => ({ float: () => 0.5 }),
      timer: (_at: number, retry: () => void) => {
        this.retries.push(retry)
        return { cancel: () => void this.retries.splice(this.retries.indexOf(retry), 1) }
      },
    } as unknown as Context

    this.link = new PeerLink(
      2,
      { host: 'there', port: 1 },
      { transport, context, logger: silentLogger, connectTimeout: 1_000, maxEntrySize: 1_000 },
      {
        hello: () => new Uint8Array(1),
        onHello: () => {},
        onOpen: () => void (this.opened += 1),
        onClose: () => void (this.closed += 1),
        onDialFailed: (error) => this.failures.push(error),
      },
    )
    this.link.start()
  }

  /** Lets promises go on. */
  async settled(): Promise<void> {
    for (let turn = 0; turn < 5; turn++) await Promise.resolve()
  }
}

it('dials at once when the member is heard, also while an attempt goes on that began before the member was there', async () => {
  const fixture = new Fixture()
  fixture.dials[0]!.fail()
  await fixture.settled()
  expect(fixture.dials).toHaveLength(1)
  expect(fixture.retries).toHaveLength(1)

  fixture.link.dialNow()
  expect(fixture.dials).toHaveLength(2)
  expect(fixture.retries).toHaveLength(0)

  fixture.link.dialNow()
  await fixture.settled()
  expect(fixture.dials).toHaveLength(3)
  expect(fixture.retries).toHaveLength(0)

  // The member was heard before this attempt began, which is no reason to hurry the next one.
  fixture.dials[2]!.fail()
  await fixture.settled()
  expect(fixture.dials).toHaveLength(3)
  expect(fixture.retries).toHaveLength(1)

  fixture.retries[0]!()
  fixture.dials[3]!.succeed()
  await fixture.settled()
  expect(fixture.opened).toBe(1)
})

it('tries the other address of the member at once when one fails, and waits only when all have failed', async () => {
  const fixture = new Fixture()
  fixture.link.learn({ host: 'elsewhere', port: 2 })
  fixture.dials[0]!.fail()
  await fixture.settled()
  expect(fixture.dials).toHaveLength(2)
  expect(fixture.retries).toHaveLength(0)

  fixture.dials[1]!.fail()
  await fixture.settled()
  expect(fixture.dials).toHaveLength(2)
  expect(fixture.retries).toHaveLength(1)

  fixture.retries[0]!()
  expect(fixture.dials.map(({ host }) => host)).toEqual(['there', 'elsewhere', 'elsewhere'])
})

it('aborts its attempt to connect when it is stopped', async () => {
  const connecting = new Fixture()
  connecting.link.stop()
  expect(connecting.dials[0]!.signal?.aborted).toBe(true)
})

it('closes a connection that is in its handshake when it is stopped', async () => {
  const handshaking = new Fixture()
  let isClosed = false
  handshaking.dials[0]!.succeed({
    request: () => new Promise(() => {}),
    close: () => {
      isClosed = true
    },
  })
  await handshaking.settled()

  handshaking.link.stop()
  expect(isClosed).toBe(true)
})

it('tries again, and reports no close, where a connection closes before it is reported', async () => {
  const fixture = new Fixture()

  fixture.dials[0]!.succeed({ isOpen: false, onClose: (callback: () => void) => callback() })
  await fixture.settled()

  expect(fixture.opened).toBe(0)
  expect(fixture.closed).toBe(0)
  expect(fixture.retries).toHaveLength(1)
})

it('rejects a connection whose message limit is smaller than a block, and says why', async () => {
  const fixture = new Fixture()

  fixture.dials[0]!.succeed({ maxMessageBytes: 512 * 1024 })
  await fixture.settled()

  expect(fixture.opened).toBe(0)
  expect(fixture.retries).toHaveLength(1)
  expect(fixture.failures).toEqual([
    expect.objectContaining({
      code: 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
      message: expect.stringContaining('maxFrameBytes'),
    }),
  ])
})
