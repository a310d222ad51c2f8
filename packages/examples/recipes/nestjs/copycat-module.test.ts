import 'reflect-metadata'
import { DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { NestFactory } from '@nestjs/core'
import { expect, it, vi } from 'vitest'
import { copycatModule, CopycatService } from './copycat-module.ts'

class Orders {
  readonly cluster: CopycatService

  constructor(cluster: CopycatService) {
    this.cluster = cluster
  }

  async add(id: number): Promise<number> {
    const orders = await this.cluster.copycat.create('/orders', DistributedMap<number, string>)
    await orders.set(id, 'new')
    return orders.size()
  }
}

class AppModule {}

it('opens with the application, is injected, and is drained at the end', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  const orders = { provide: Orders, useFactory: (service: CopycatService) => new Orders(service), inject: [CopycatService] }
  const imports = [copycatModule(() => cluster.client())]
  const app = await NestFactory.createApplicationContext({ module: AppModule, imports, providers: [orders] }, { logger: false })
  expect(await app.get(Orders).add(1)).toBe(1)

  const { copycat } = app.get(CopycatService)
  await cluster.until(app.close())
  expect(copycat.isOpen).toBe(false)
})

it('ends the process of a client that has failed permanently, but not that of a removed member', async () => {
  using kill = vi.spyOn(process, 'kill').mockReturnValue(true)
  await using cluster = await TestCluster.open({ size: 3, resources: [DistributedMap] })
  const kept = cluster.replica(1)
  const removed = cluster.replica(3)
  const client = await cluster.client({ recovery: 'close' })

  for (const copycat of [kept, removed, client]) void new CopycatService(copycat)
  await cluster.until(kept.server.cluster.remove(3))
  await cluster.advance(3_000)
  expect(removed.isOpen).toBe(false)
  expect(kill.mock.calls).toEqual([])

  await cluster.until(kept.server.cluster.endSession(client.session.id))
  await cluster.advance(3_000)
  expect(kill.mock.calls).toEqual([[process.pid, 'SIGTERM']])
})
