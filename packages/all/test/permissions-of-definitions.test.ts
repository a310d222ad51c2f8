// @module-tag heavy
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatClient, CopycatReplica, defineResource, DistributedJobQueue, Storage, TcpTransport } from '../src/index.ts'

const Refunds = defineResource({
  name: 'refunds',
  state: {},
  uses: { payouts: { path: '/payouts', type: DistributedJobQueue<number> } },
  commands: { refund: (c, amount: number) => c.uses.payouts.add(amount) },
})

it("a handler writes without its caller's permission, so creating its resource takes that permission", async () => {
  const clients = { web: ['the secret of the client web'] }
  const [port] = await freePorts(1)
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: port! }],
    transport: new TcpTransport({ secrets: { members: ['the secret of all members'], clients }, logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [Refunds, DistributedJobQueue],
    permissions: [{ client: 'web', path: '/shop/', access: ['read', 'write', 'create'] }],
    logger: silentLogger,
  })
  onTestFinished(() => replica.close())
  const payouts = await replica.create('/payouts', DistributedJobQueue)
  await replica.create('/shop/refunds', Refunds)

  const transport = new TcpTransport({ secrets: { clients }, logger: silentLogger })
  await using web = await CopycatClient.open({ members: [replica.server.address], transport, logger: silentLogger })
  const refunds = await web.create('/shop/refunds', Refunds)
  await refunds.refund(5)

  expect(await payouts.counts()).toMatchObject({ waiting: 1 })
  await expect(web.create('/shop/own', Refunds)).rejects.toThrow("may not write '/payouts'")
})
