import { readFileSync } from 'node:fs'
import { RaftClient } from '@copycat/client'
import { StateMachineTester } from '@copycat/executor/testing'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { describe, expect, expectTypeOf, it } from 'vitest'
import { RaftServer } from '../../src/index.ts'
import { Auction, Bid, Highest } from '../auction.ts'

const source = readFileSync(new URL('../auction.ts', import.meta.url), 'utf8')

describe('the state machine of the README', () => {
  it('has fewer than 40 lines and needs no casts', () => {
    const lines = source.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('//'))

    expect(lines.length).toBeLessThan(40)
    expect(source).not.toMatch(/\bas\s|\bany\b|<unknown>|@ts-/)
  })

  it('equals the code in the README', () => {
    const readme = readFileSync(new URL('../../../state-machine/README.md', import.meta.url), 'utf8')
    const withoutFormat = (code: string): string => code.replaceAll(/[\s;]+/g, ' ')
    const classes = source.slice(source.indexOf('export class')).replaceAll('export ', '')

    expect(withoutFormat(readme)).toContain(withoutFormat(classes))
  })

  it('runs in the test helper', () => {
    const tester = new StateMachineTester(new Auction())
    const ada = tester.register()
    const bob = tester.register()

    expect(ada.submit(new Bid(5))).toBe(true)
    expect(bob.submit(new Bid(3))).toBe(false)
    expect(bob.submit(new Highest())).toBe(5)
    expect(ada.events).toEqual([{ highest: 5 }])
    expect(bob.events).toEqual([{ highest: 5 }])
  })

  it('runs on a cluster', { tags: 'heavy' }, async () => {
    const network = new LocalNetwork()
    const members = [1, 2, 3].map((id) => ({ id, host: `server-${id}`, port: 5001 }))
    const servers = await Promise.all(
      members.map(({ id }) =>
        RaftServer.open({
          memberId: id,
          logger: {},
          members,
          transport: new LocalTransport({ network }),
          storage: new Storage({ level: 'MEMORY' }),
          stateMachine: new Auction(),
        }),
      ),
    )

    const [ada, bob] = await Promise.all(
      [1, 2].map(() => RaftClient.open({ members, logger: {}, transport: new LocalTransport({ network }) })),
    )
    const received: unknown[] = []
    bob!.session.onReceive((event) => received.push(event))

    const bid = ada!.submit(new Bid(5))

    expectTypeOf(bid).resolves.toEqualTypeOf<boolean>()
    expect(await bid).toBe(true)
    expect(await bob!.submit(new Highest())).toBe(5)
    expect(await bob!.submit(new Bid(3))).toBe(false)
    expect(received).toEqual([{ highest: 5 }])

    await Promise.all([ada!, bob!, ...servers].map((each) => each.close()))
  })
})
