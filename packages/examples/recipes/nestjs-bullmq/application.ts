// An application with @nestjs/bullmq and Bull Board, on Copycat. Only the first lines of `start` differ from one on Redis.
// This repository compiles no decorators, so they are called as functions: `Processor('mails')(Mails)` is `@Processor('mails')`.
import 'reflect-metadata'
import { createBullBoard } from '@bull-board/api'
import { BullMQAdapter } from '@bull-board/api/bullMQAdapter'
import { ExpressAdapter } from '@bull-board/express'
import { type Copycat, CopycatError } from '@copycat/all'
import { createBackend } from '@copycat/bullmq'
import { BullModule, getQueueToken, Processor, WorkerHost } from '@nestjs/bullmq'
import { type INestApplicationContext, Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { type Job, type Queue, setDefaultBackendFactory } from 'bullmq'
import express, { type Express } from 'express'

export class Mails extends WorkerHost {
  async process(job: Job<{ to: string }>): Promise<string> {
    await job.log(`writing to ${job.data.to}`)
    if (!job.data.to.includes('@')) throw new Error('there is no such address')
    return 'sent'
  }
}
Processor('mails', { concurrency: 10 })(Mails)

class AppModule {}
Module({
  // BullMQ demands a `connection`, but does not use it.
  imports: [BullModule.forRoot({ connection: {} }), BullModule.registerQueue({ name: 'mails' })],
  providers: [Mails],
})(AppModule)

/**
 * Pass the result of `openCopycat({ resources: [BullMQQueues] })`, and call `app.enableShutdownHooks()`. At SIGTERM, Nest closes
 * the workers, and then Copycat closes itself. Without a signal, call `app.close()` and then `copycat.close()`. Do not close
 * Copycat in `onApplicationShutdown`: that runs before the workers have closed.
 */
export async function start(copycat: Copycat): Promise<{ app: INestApplicationContext; mails: Queue; web: Express }> {
  setDefaultBackendFactory(createBackend(copycat))

  // After a failure, Nest shuts down so that the supervisor restarts the process. A removed member must stay away.
  copycat.onFailure((failure) => {
    if (!CopycatError.is(failure, 'COPYCAT_REMOVED')) process.kill(process.pid, 'SIGTERM')
  })

  const app = await NestFactory.createApplicationContext(AppModule, { logger: ['error', 'warn'] })
  const mails = app.get<Queue>(getQueueToken('mails'))

  // The board can change jobs, so put your login in front of it.
  const board = new ExpressAdapter().setBasePath('/queues')
  createBullBoard({ queues: [new BullMQAdapter(mails)], serverAdapter: board })
  const web = express().use('/queues', board.getRouter() as Express)

  return { app, mails, web }
}
