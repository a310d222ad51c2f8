import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import {
  allResources,
  DistributedAtomicValue,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedMap,
  DistributedMultiMap,
  DistributedSet,
  DistributedTopic,
  ResourceClient,
  ResourceManager,
} from '../src/index.ts'

it('the rejection of an async listener is logged and does not end the process, for every resource (X16)', async () => {
  const told: string[] = []
  const logger = {
    ...silentLogger,
    error: (message: string, error: unknown) => told.push(`${message}: ${(error as Error).message}`),
  }
  const client = new StateMachineClient(new StateMachineCluster(new ResourceManager(allResources)))
  const copycat = new ResourceClient(client, new Serializer(), logger)

  const fails = (what: string) => (): void => {
    const failing: unknown = Promise.reject(new Error(what))
    return failing as void
  }

  const map = await copycat.create('/map', DistributedMap<string, number>)

  await map.onChange(fails('map'))
  await map.onChange('a', fails('key of a map'))
  await map.set('a', 1)

  const multiMap = await copycat.create('/multi-map', DistributedMultiMap<string, number>)
  await multiMap.onChange(fails('multimap'))
  await multiMap.onChange('a', fails('key of a multimap'))
  await multiMap.add('a', 1)

  const set = await copycat.create('/set', DistributedSet<number>)
  await set.onAdd(fails('added'))
  await set.onRemove(fails('removed'))
  await set.add(1)
  await set.delete(1)

  const value = await copycat.create('/value', DistributedAtomicValue<number>)
  await value.onChange(fails('value'))
  await value.set(1)

  const topic = await copycat.create('/topic', DistributedTopic<number>)
  await topic.onMessage(fails('topic'), { onDelete: fails('deletion') })
  await topic.publish(1)
  await copycat.delete('/topic')

  const group = await copycat.create('/group', DistributedGroup<number>)
  await group.onJoin(fails('joined'))
  await group.onLeave(fails('left'))

  const membership = await group.join(1)
  await membership.leave()
  const election = await copycat.create('/election', DistributedLeaderElection)
  election.onLoss(fails('lost'))

  const candidacy = await election.onElection(fails('elected'))
  await new Promise((resolve) => setImmediate(resolve))
  candidacy.close()

  await election.campaign()
  await new Promise((resolve) => setImmediate(resolve))
  client.suspend()
  await new Promise((resolve) => setImmediate(resolve))

  expect(told).toEqual(
    [
      'map',
      'key of a map',
      'multimap',
      'key of a multimap',
      'added',
      'removed',
      'value',
      'topic',
      'deletion',
      'joined',
      'left',
      'elected',
      'lost',
    ].map((what) =>
      what === 'elected'
        ? 'an election listener failed; this candidate is resigning and will campaign again later: elected'
        : `a listener returned a rejected promise: ${what}`,
    ),
  )
})
