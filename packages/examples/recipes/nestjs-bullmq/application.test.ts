// @module-tag heavy
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { BullMQQueues } from '@copycat/bullmq'
import { TestCluster } from '@copycat/testing'
import { setDefaultBackendFactory } from 'bullmq'
import { expect, it, onTestFinished } from 'vitest'
import { start } from './application.ts'

it('NestJS runs the jobs, and Bull Board shows, retries and cleans them', async () => {
  const cluster = await TestCluster.open({ size: 1, time: 'real', resources: [BullMQQueues] })
  const { app, mails, web } = await start(await cluster.client())
  const server = web.listen(0, '127.0.0.1')
  onTestFinished(async () => {
    server.close().closeAllConnections()
    await app.close()
    await cluster.close()
    setDefaultBackendFactory(undefined)
  })

  await once(server, 'listening')

  const board = async (path: string, method: string = 'GET'): Promise<unknown> => {
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/queues/api/queues${path}`, {
      method,
    })

    expect(response.ok, `${method} ${path}`).toBe(true)
    return response.status === 204 ? undefined : response.json()
  }
  const shown = (status: string): Promise<unknown> => board(`?activeQueue=mails&status=${status}`)

  await mails.addBulk(['ada@example.org', 'nobody'].map((to) => ({ name: 'welcome', data: { to } })))
  const failed = { id: '2', failedReason: 'there is no such address' }

  await expect.poll(() => shown('failed')).toMatchObject({ queues: [{ counts: { completed: 1, failed: 1 }, jobs: [failed] }] })
  expect(await board('/mails/1/logs')).toEqual(['writing to ada@example.org'])
  expect(await board('/mails/1')).toMatchObject({ status: 'completed', job: { returnValue: 'sent' } })
  expect(await board('/mails/1/flow')).toMatchObject({ nodeId: '1' })
  expect(await board('/mails/workers')).toMatchObject({ workers: [{ addr: expect.stringMatching(/^session-\d+$/) as string }] })

  await board('/mails/pause', 'PUT')
  await board('/mails/2/retry', 'PUT')
  await board('/mails/1/clean', 'PUT')
  expect(await shown('waiting')).toMatchObject({ queues: [{ isPaused: true, counts: { waiting: 1, completed: 0, failed: 0 } }] })
})
