import type { Resource, ResourceType } from '@copycat/core'
import { Command, Query } from '@copycat/protocol'
import { TestCluster } from '@copycat/testing'
import { onTestFinished } from 'vitest'

/** A cluster that is closed after the test, and the errors that its members have logged. */
export async function openCluster(...resources: ResourceType[]): Promise<{ cluster: TestCluster; errors: string[] }> {
  const errors: string[] = []
  const ignore = (): void => {}
  const error = (message: string, cause?: unknown): void => void errors.push(`${message}: ${String(cause)}`)
  const cluster = await TestCluster.open({ resources, logger: { debug: ignore, info: ignore, warn: ignore, error } })
  onTestFinished(() => cluster.close())

  return { cluster, errors }
}

/** Makes this member the leader. */
export async function lead(cluster: TestCluster, id: number): Promise<void> {
  const leader = await cluster.leader()
  if (leader !== id) await cluster.until(cluster.replica(leader).server.cluster.transferLeadership(id))
}

/** An operation as a client with other code could send it. */
export function forged(operation: string, fields: object, kind: 'command' | 'query' = 'command'): Command {
  class Forged extends ((kind === 'command' ? Command : Query) as typeof Command<void>) {
    static readonly operation = operation
  }

  return Object.assign(new Forged(), fields)
}

export function send(resource: Resource, operation: Command): Promise<unknown> {
  return (resource as unknown as { submit(operation: Command): Promise<unknown> }).submit(operation)
}

/** The codes of the problems that the leader reports. */
export async function problemsOf(cluster: TestCluster): Promise<string[]> {
  const { problems } = await cluster.replica(await cluster.leader()).health()
  return problems.map(({ code }) => code)
}
