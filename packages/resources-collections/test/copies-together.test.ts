import { setImmediate as settled } from 'node:timers/promises'
import { dropEvents, reportGap } from '@copycat/resource-manager/test/worlds'
import { ResourceClient, type Transaction } from '@copycat/core'
import { ForbiddenError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it, vi } from 'vitest'
import { DistributedMap } from '../src/index.ts'

function connect(cluster: StateMachineCluster) {
  const client = new StateMachineClient(cluster)
  const serializer = new Serializer()
  return { client, serializer, copycat: new ResourceClient(client, serializer) }
}

/** Two accounts with 100 in total. One client has a copy of each, and another one moves money. */
async function openBank() {
  const cluster = new StateMachineCluster(new ResourceManager([DistributedMap]))
  const reader = connect(cluster)
  const other = connect(cluster)
  const open = async ({ copycat }: typeof reader) => ({
    a: await copycat.create('/a', DistributedMap<string, unknown>),
    b: await copycat.create('/b', DistributedMap<string, unknown>),
  })
  const { a, b } = await open(reader)
  const theirs = await open(other)

  const move = (toA: number, more: (t: Transaction) => void = () => {}) =>
    other.copycat.transaction((t) => {
      t.on(theirs.a).set('money', toA)
      t.on(theirs.b).set('money', 100 - toA)
      more(t)
    })

  await move(50)
  const totals: number[] = []
  const look = (): void => void totals.push(Number(ofA.get('money')) + Number(ofB.get('money')))
  const ofA = await a.local({ onDecodeError: look })
  const ofB = await b.local({ onDecodeError: look })
  for (const copy of [ofA, ofB]) copy.onChange(look)

  return { ...reader, other, a, theirs, ofA, ofB, move, totals }
}

describe('The local copies of one client', () => {
  it('all show a transaction before the listener of one of them hears of it', async () => {
    const { move, totals, ofA } = await openBank()

    await move(20)
    await settled()

    expect(ofA.get('money')).toBe(20)
    expect(totals).toEqual([100, 100])
  })

  it('show a transaction before a listener of a resource hears of it', async () => {
    const { a, move, ofB } = await openBank()
    const totals: number[] = []
    await a.onChange(({ value }) => totals.push(Number(value) + Number(ofB.get('money'))))

    await move(20)
    await settled()

    expect(totals).toEqual([100])
  })

  it('show no part of a transaction to onDecodeError', async () => {
    const { other, theirs, move, totals } = await openBank()

    class Coin {
      readonly worth = 1
    }

    other.serializer.register(Coin, 1)

    await move(20, (t) => t.on(theirs.b).set('coin', new Coin()))
    await settled()

    expect(totals).toEqual([100, 100, 100])
  })

  it('swap their states together after lost events, even if one takes longer to read', { tags: 'heavy' }, async () => {
    const { client, theirs, move, totals, ofA } = await openBank()
    await theirs.b.setAll(Array.from({ length: 2_500 }, (_, at) => [String(at), 0]))
    await ofA.refresh()
    totals.length = 0

    dropEvents(client)
    await move(20)
    reportGap(client)
    await ofA.refresh()

    expect(ofA.get('money')).toBe(20)
    expect(totals).toEqual([100, 100])
  })

  it('wait for the one that reads its state again, and so do the writes of their client', { tags: 'heavy' }, async () => {
    const { a, theirs, move, totals, ofA } = await openBank()
    for (const from of [0, 6_000]) await theirs.b.setAll(Array.from({ length: 6_000 }, (_, at) => [String(from + at), 0]))
    await ofA.refresh()
    totals.length = 0

    // So many keys are cleared with a gap in place of their events.
    await Promise.all([theirs.b.clear(), move(20), a.set('note', 1)])

    expect(new Set(totals)).toEqual(new Set([100]))
    expect(ofA.get('money')).toBe(20)
    expect(ofA.get('note')).toBe(1)
  })

  it.each(['is closed', 'may not read any more'])('do not wait for one that %s', async (how) => {
    const { client, move, ofA, ofB } = await openBank()

    dropEvents(client)
    await move(20)
    reportGap(client)
    if (how === 'is closed') await ofA.close()
    else vi.spyOn(client, 'submitCommand').mockRejectedValueOnce(new ForbiddenError('not any more'))
    await settled()

    expect(ofA.get('money')).toBe(50)
    expect(ofB.get('money')).toBe(80)
  })
})
