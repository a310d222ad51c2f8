/**
 * Clusters for tests: real replicas and clients in one process, without sockets and files. A test can kill, pause, restart and
 * cut off members and clients, and decides when time passes. The tools that test a resource or a state machine without a
 * cluster are here too.
 *
 * @example
 * await using cluster = await TestCluster.open({ resources: [DistributedLock] })
 * const [one, other] = [await cluster.client(), await cluster.client()]
 * const handle = await (await one.create('/lock', DistributedLock)).lock()
 * await cluster.kill(one)
 * const next = await cluster.until((await other.create('/lock', DistributedLock)).lock())
 *
 * @packageDocumentation
 */
export type { TestClientOptions, TestClusterOptions } from './options.ts'
export { TestCluster } from './test-cluster.ts'

// Tools that need no cluster. They live in lower packages, whose own tests use them too.
export { StateMachineTester } from '@copycat/executor/testing'
export type { TestSession } from '@copycat/executor/testing'
export {
  checkMalformedOperations,
  createFixture,
  EndSubscriptions,
  Expire,
  rawOperation,
  Resume,
  StateMachineClient,
  StateMachineCluster,
  Subscribe,
  Unsubscribe,
} from '@copycat/resource-manager/testing'
export type { MalformedOperations, Party, ResourceFixture } from '@copycat/resource-manager/testing'
export { MemoryFileSystem } from '@copycat/storage'
export { SeededRandom, VirtualContext } from '@copycat/utils/testing'
