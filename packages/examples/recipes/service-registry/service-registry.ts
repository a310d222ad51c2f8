// Instances of services find each other. An instance that dies disappears with its session, 5 seconds later by default.
import { type Copycat, DistributedGroup, type GroupMembership } from '@copycat/all'

export interface Address {
  readonly host: string
  readonly port: number
}

/** Call this when the instance is ready, and `leave()` of the result before it shuts down. */
export async function register(copycat: Copycat, service: string, address: Address): Promise<GroupMembership> {
  const group = await copycat.create(`/services/${service}`, DistributedGroup<Address>)
  return group.join(address)
}

/** The addresses of all instances that are alive, the oldest first. */
export async function find(copycat: Copycat, service: string): Promise<Address[]> {
  const group = await copycat.create(`/services/${service}`, DistributedGroup<Address>)
  const members = await group.members()
  return members.map(({ metadata }) => metadata)
}
