// @module-tag heavy
import { type CopycatClient, DistributedAtomicLong, DistributedJobQueue, DistributedMap } from '@copycat/all'
import type { AdminClient } from '@copycat/client'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { Observer } from '../launcher/observer.ts'

const unusedAdmin = {} as AdminClient

it("the observer keeps its session through a stall that is longer than the instances' timeout", async () => {
  const resources = [DistributedAtomicLong, DistributedJobQueue, DistributedMap]
  await using cluster = await TestCluster.open({ resources, sessionTimeout: 2_000 })

  let client!: CopycatClient
  const observer = await Observer.open(unusedAdmin, async (options) => {
    client = await cluster.client(options)
    return client
  })
  const session = client.session.id

  cluster.pause(client)
  await cluster.advance(30_000)
  cluster.resume(client)

  expect(await cluster.until(observer.countJobs())).toEqual({ finished: 0, unfinished: 0 })
  expect(client.session.id).toBe(session)
})
