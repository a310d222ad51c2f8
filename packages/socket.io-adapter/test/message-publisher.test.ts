import { describe, expect, it } from 'vitest'
import { MessagePublisher } from '../src/message-publisher.ts'

/** A cluster that commits a batch when the test says so. */
function slowCluster() {
  const batches: { readonly messages: readonly Uint8Array[]; commit(): void; refuse(error: Error): void }[] = []
  const warnings: unknown[] = []
  const publisher = new MessagePublisher(
    (messages) => new Promise((commit, refuse) => void batches.push({ messages, commit, refuse })),
    { warn: (_message, error) => void warnings.push(error) },
  )
  return { batches, warnings, publisher }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
const message = (size: number) => (): Uint8Array => new Uint8Array(size)

describe('MessagePublisher', () => {
  it('sends one batch at a time, with all that waits', async () => {
    const { batches, publisher } = slowCluster()
    const calls = [1, 2, 3].map((size) => publisher.publish(message(size)))
    await turn()

    const later = [4, 5].map((size) => publisher.publish(message(size)))
    await turn()
    expect(batches.map(({ messages }) => messages.map(({ length }) => length))).toEqual([[1, 2, 3]])

    batches[0]!.commit()
    await Promise.all(calls)
    await turn()
    expect(batches[1]!.messages.map(({ length }) => length)).toEqual([4, 5])

    batches[1]!.commit()
    await Promise.all(later)
  })

  it('sends at most 256 messages in a batch', async () => {
    const { batches, publisher } = slowCluster()
    const calls = Array.from({ length: 600 }, () => publisher.publish(message(1)))

    for (let at = 0; at < 3; at++) {
      await turn()
      batches[at]!.commit()
    }

    await Promise.all(calls)

    expect(batches.map(({ messages }) => messages.length)).toEqual([256, 256, 88])
  })

  it('splits large batches, but sends a large message alone', async () => {
    const { batches, publisher } = slowCluster()
    const calls = [600_000, 600_000, 3_000_000, 1].map((size) => publisher.publish(message(size)))

    for (let at = 0; at < calls.length; at++) {
      await turn()
      batches[at]!.commit()
    }

    await Promise.all(calls)

    expect(batches.map(({ messages }) => messages.map(({ length }) => length))).toEqual([[600_000], [600_000], [3_000_000], [1]])
  })

  it('refuses messages while 64 MiB wait, and says so', async () => {
    const { batches, warnings, publisher } = slowCluster()
    const calls = Array.from({ length: 64 }, () => publisher.publish(message(1024 * 1024)))

    await expect(publisher.publish(message(1))).rejects.toMatchObject({ code: 'COPYCAT_OVERLOADED' })
    expect(warnings).toMatchObject([{ code: 'COPYCAT_OVERLOADED' }])

    for (let at = 0; batches[at] !== undefined || at < 64; at++) {
      await turn()
      batches[at]!.commit()
    }

    const settled = await Promise.allSettled(calls)
    expect(settled.filter(({ status }) => status === 'fulfilled')).toHaveLength(64)
  })

  it('rejects the messages of a refused batch, and goes on', async () => {
    const { batches, warnings, publisher } = slowCluster()
    const refused = publisher.publish(message(1))
    await turn()

    const next = publisher.publish(message(2))
    batches[0]!.refuse(new Error('no majority'))
    await expect(refused).rejects.toThrow('no majority')

    await turn()
    batches[1]!.commit()
    await next
    expect(warnings).toHaveLength(1)
  })
})
