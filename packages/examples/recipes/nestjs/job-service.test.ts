// @module-tag lengthy
import 'reflect-metadata'
import { DistributedJobQueue, type Job } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { NestFactory } from '@nestjs/core'
import { expect, it } from 'vitest'
import { copycatModule, CopycatService } from './copycat-module.ts'
import { JobService } from './job-service.ts'

class Mails extends JobService<string> {
  /** Ends the jobs that have begun. */
  readonly ends: (() => void)[] = []

  protected process({ data }: Job<string>): Promise<string> {
    return new Promise((resolve) => void this.ends.push(() => resolve(`sent to ${data}`)))
  }
}

class AppModule {}

it('works while the application runs, and finishes the jobs in hand at its end', { tags: 'heavy' }, async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue] })
  const useFactory = (service: CopycatService): Mails => new Mails(service, '/mails', { concurrency: 2 })
  const providers = [{ provide: Mails, useFactory, inject: [CopycatService] }]
  const imports = [copycatModule(() => cluster.client())]
  const app = await NestFactory.createApplicationContext({ module: AppModule, imports, providers }, { logger: false })
  const { queue, ends } = app.get(Mails)
  for (const to of ['ada', 'bob', 'eve']) await queue.add(to)

  const closing = app.close()
  await cluster.advance(1_000)
  for (const end of ends) end()
  await cluster.until(closing)

  const client = await cluster.client()
  const left = await client.create('/mails', DistributedJobQueue)
  expect(await left.counts()).toMatchObject({ completed: 2, waiting: 1, active: 0, workers: 0 })
})
