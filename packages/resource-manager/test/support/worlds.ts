import { runCount } from '@copycat-tooling/vitest-config/runs'
import type { OperationOptions, Resource, ResourceType } from '@copycat/core'
import { createFixture, type Party, type StateMachineClient, type StateMachineCluster } from '../../src/testing/index.ts'
import { ClosedError } from '@copycat/utils'

/** Number of runs of a property. */
export const numRuns: number = Number(process.env['COPYCAT_MODEL_RUNS'] ?? runCount(100))

/** Resolves when all pending calls have settled. */
export function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Makes a client refuse everything but releases and acknowledgements, like a draining client. */
export function drain(client: StateMachineClient): void {
  const submit = client.submitCommand.bind(client)
  client.submitCommand = (write, decode, options?: OperationOptions) =>
    options?.whileDraining === true
      ? submit(write, decode)
      : Promise.reject(new ClosedError('the client drains', { outcome: 'not-applied' }))
}

/** Loses all events for this client until {@link reportGap}. */
export function dropEvents(client: StateMachineClient): void {
  client.miss(true)
}

/** Tells a client that it has missed events, and delivers later ones again. */
export function reportGap(client: StateMachineClient): void {
  client.miss(false)
}

interface OneClient<R extends Resource> extends Party<R> {
  readonly cluster: StateMachineCluster
}

interface TwoClients<R extends Resource> {
  readonly cluster: StateMachineCluster
  readonly one: Party<R>
  readonly other: Party<R>
}

interface ThreeClients<R extends Resource> extends TwoClients<R> {
  readonly third: Party<R>
}

/** A resource at `/it` and its only client. */
export async function oneClient<R extends Resource>(type: ResourceType<R>): Promise<OneClient<R>> {
  const { cluster, parties } = await createFixture(type, 1)
  return { cluster, ...parties[0]! }
}

/** A resource at `/it` and two clients, each with its own session. */
export async function twoClients<R extends Resource>(type: ResourceType<R>): Promise<TwoClients<R>> {
  const { cluster, parties } = await createFixture(type, 2)
  return { cluster, one: parties[0]!, other: parties[1]! }
}

/** A resource at `/it` and three clients, each with its own session. */
export async function threeClients<R extends Resource>(type: ResourceType<R>): Promise<ThreeClients<R>> {
  const { cluster, parties } = await createFixture(type, 3)
  return { cluster, one: parties[0]!, other: parties[1]!, third: parties[2]! }
}
