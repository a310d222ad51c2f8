import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { type Logger, silentLogger } from '@copycat/utils'
import {
  allResources,
  DistributedAtomicLong,
  DistributedMap,
  DistributedQueue,
  ResourceClient,
  ResourceManager,
  type ResourceType,
  Serializer,
} from '../src/index.ts'

/** A client, with the resources of a small shop. */
export interface Shop {
  readonly cluster: StateMachineCluster
  readonly client: StateMachineClient
  readonly copycat: ResourceClient
  readonly serializer: Serializer
  readonly stock: DistributedMap<string, number>
  readonly orders: DistributedMap<number, unknown>
  readonly revenue: DistributedAtomicLong
  readonly mails: DistributedQueue<unknown>
  /** The warnings and errors that the client has logged. */
  readonly logged: string[]
}

/** Two clients of one cluster. @param types resources beside the built-in ones. */
export async function openShops(...types: ResourceType[]): Promise<[Shop, Shop]> {
  const cluster = new StateMachineCluster(new ResourceManager([...allResources, ...types]))
  return [await openShop(cluster), await openShop(cluster)]
}

async function openShop(cluster: StateMachineCluster): Promise<Shop> {
  const client = new StateMachineClient(cluster)
  const serializer = new Serializer()
  const logged: string[] = []
  const log = (message: string): void => void logged.push(message)
  const logger: Logger = { ...silentLogger, warn: log, error: log }
  const copycat = new ResourceClient(client, serializer, logger)

  return {
    cluster,
    client,
    copycat,
    serializer,
    logged,
    stock: await copycat.create('/stock', DistributedMap<string, number>),
    orders: await copycat.create('/orders', DistributedMap<number, unknown>),
    revenue: await copycat.create('/revenue', DistributedAtomicLong),
    mails: await copycat.create('/mails', DistributedQueue<unknown>),
  }
}
