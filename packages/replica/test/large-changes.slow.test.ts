import { DistributedAtomicValue } from '@copycat/resources-atomic'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

const bytes = (megabytes: number): Uint8Array => new Uint8Array(megabytes * 1_000_000)

it('listeners get changes of large values, without the previous value if that is too large', async () => {
  const members = [{ id: 1, host: 'one', port: 1 }]
  const transport = new LocalTransport({ network: new LocalNetwork() })
  const storage = new Storage({ level: 'MEMORY' })
  await using replica = await CopycatReplica.open({
    memberId: 1,
    members,
    transport,
    storage,
    // A slow machine reports every large entry.
    logger: silentLogger,
    resources: [DistributedMap, DistributedAtomicValue],
  })

  const received: unknown[] = []
  const hear =
    (what: string) =>
    ({ type, value, previous, isPreviousMissing }: Change): void => {
      received.push([what, type, value?.length, previous?.length, isPreviousMissing])
    }

  const map = await replica.create('/map', DistributedMap<string, Uint8Array>)
  await map.onChange(hear('map'), { onGap: () => received.push(['map', 'gap']) })

  const value = await replica.create('/value', DistributedAtomicValue<Uint8Array>)
  await value.onChange(hear('value'), { onGap: () => received.push(['value', 'gap']) })
  for (const megabytes of [1, 5, 5]) await map.set('k', bytes(megabytes))
  await map.delete('k')
  for (const megabytes of [1, 5, 5]) await value.set(bytes(megabytes))

  const changes = (what: string) => [
    [what, 'set', 1_000_000, undefined, false],
    [what, 'update', 5_000_000, undefined, true],
    [what, 'update', 5_000_000, undefined, true],
  ]

  expect(received).toEqual([...changes('map'), ['map', 'delete', undefined, undefined, true], ...changes('value')])

  // The entry is as large as it may be, so its event is larger than a client's usual share.
  await map.set('k', new Uint8Array(8 * 1024 * 1024 - 50))
  await expect.poll(() => received).toContainEqual(['map', 'set', 8 * 1024 * 1024 - 50, undefined, false])
})

interface Change {
  readonly type: string
  readonly value: Uint8Array | undefined
  readonly previous: Uint8Array | undefined
  readonly isPreviousMissing: boolean
}
