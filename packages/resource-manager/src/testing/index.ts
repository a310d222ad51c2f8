/**
 * Runs resources without a cluster, for tests of their methods and state machines. Copycat's own resources are tested with it.
 *
 * @example
 * const { cluster, parties: [ada, bob] } = await createFixture(DistributedMap<string, number>)
 * await ada.resource.set('visits', 1, { ttl: 1000 })
 * cluster.advance(1000) // what is due within a second happens
 * await bob.resource.get('visits') // undefined
 *
 * @packageDocumentation
 */
// The operations that helpers of `@copycat/kit` register in a state machine. Format and malformed-input tests need them.
export { EndSubscriptions, Expire, Resume } from '@copycat/kit'
export { Subscribe, Unsubscribe } from '@copycat/core/internal'
export { checkMalformedOperations, rawOperation } from './malformed-operations.ts'
export type { MalformedOperations } from './malformed-operations.ts'
export { createFixture } from './resource-fixture.ts'
export type { Party, ResourceFixture } from './resource-fixture.ts'
export { StateMachineClient } from './state-machine-client.ts'
export { StateMachineCluster } from './state-machine-cluster.ts'
