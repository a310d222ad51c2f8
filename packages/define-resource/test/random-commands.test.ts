// @module-tag lengthy
import type { Transaction } from '@copycat/core'
import { describe, expect, it } from 'vitest'
import { defineResource } from '../src/index.ts'
import { openCluster } from './clusters.ts'

/** Two dice whose command takes its values from `draws`, one for each run of the handler, and then always 6. */
async function openDice(draws: number[]) {
  const Die = defineResource({
    name: 'die',
    state: { rolls: [] as number[] },
    errors: ['LOST'],
    commands: {
      roll: (c) => void c.state.rolls.push(draws.shift() ?? 6),
      lose: (c) => c.fail('LOST', 'the die is lost'),
    },
    queries: { rolls: (c) => c.state.rolls },
  })
  const { cluster } = await openCluster(Die)
  const client = await cluster.client()
  const [red, blue] = await cluster.until(Promise.all([client.create('/red', Die), client.create('/blue', Die)]))

  const transact = <T>(body: (t: Transaction) => Promise<T>): Promise<T> =>
    cluster.until(client.transaction(body, { timeout: 2_000 }))
  return { red, blue, transact }
}

describe('a transaction whose query follows a random command', () => {
  it('commits the value that it has read', async () => {
    const { red, transact } = await openDice([1, 1, 2])

    const read = await transact((t) => {
      t.on(red).roll()
      return t.on(red).rolls()
    })

    expect({ read, committed: await red.rolls() }).toEqual({ read: [1], committed: [1] })
  })

  it('runs again if the commit draws another value', async () => {
    const { red, transact } = await openDice([1, 2, 3, 3])

    const read = await transact((t) => {
      t.on(red).roll()
      return t.on(red).rolls()
    })

    expect({ read, committed: await red.rolls() }).toEqual({ read: [3], committed: [3] })
  })

  it('checks each query against the commands before it', async () => {
    // The queries draw 1, and then 1 and 2. The commit draws all three.
    const { red, transact } = await openDice([1, 1, 2, 1, 2, 3])

    const reads = await transact(async (t) => {
      const die = t.on(red)
      const none = await die.rolls()
      die.roll()
      const one = await die.rolls()
      die.roll()
      const two = await die.rolls()
      die.roll()
      return [none, one, two]
    })

    expect([...reads, await red.rolls()]).toEqual([[], [1], [1, 2], [1, 2, 3]])
  })

  it('fails without a change if the value is never the same', async () => {
    const { red, transact } = await openDice(Array.from({ length: 1_000 }, (_, index) => index))

    const result = transact((t) => {
      t.on(red).roll()
      return t.on(red).rolls()
    })

    await expect(result).rejects.toMatchObject({
      code: 'COPYCAT_TIMEOUT',
      outcome: 'not-applied',
      message: expect.stringContaining('random'),
    })
    expect(await red.rolls()).toEqual([])
  })
})

it('a transaction gets the error of a command, although a query has followed a later one in another resource', async () => {
  const { red, blue, transact } = await openDice([])

  const result = transact((t) => {
    t.on(red).lose()
    t.on(blue).roll()
    return t.on(blue).rolls()
  })

  await expect(result).rejects.toMatchObject({ code: 'LOST' })
  expect(await blue.rolls()).toEqual([])
})
