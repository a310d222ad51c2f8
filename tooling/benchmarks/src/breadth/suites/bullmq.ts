import {
  type BackendFactory,
  type ConnectionOptions,
  createRedisBackend,
  type IQueueBackend,
  type JobsOptions,
  Queue,
  Worker,
} from 'bullmq'
import { inBatches, type PeerSetting, value } from '../suite.ts'

export const day = 86_400_000

/** A BullMQ queue, on Redis or on Copycat. Its jobs have the ids from 1 on. */
export interface Bull {
  readonly queue: Queue<unknown, unknown, string, unknown, unknown, string, IQueueBackend>
  /** Runs a worker until it has started this many jobs. */
  readonly work: (count: number, handler?: () => Promise<void>) => Promise<void>
}

type Place = Pick<PeerSetting, 'size' | 'cleanup'> & { readonly connection: ConnectionOptions; readonly backend: BackendFactory }

export async function fillBull({ size, cleanup, connection, backend }: Place, options: JobsOptions = {}): Promise<Bull> {
  const queue = cleanup.adopt(new Queue('it', { connection }, backend), (opened) => opened.close())
  await inBatches(size, (items) => queue.addBulk(items.map(() => ({ name: 'mail', data: value, opts: options }))))

  const work: Bull['work'] = async (count, handler) => {
    const { promise: enough, resolve } = Promise.withResolvers<void>()
    let started = 0
    const process = async (): Promise<void> => {
      if (++started === count) resolve()
      await handler?.()
    }

    const worker = new Worker('it', process, { connection, concurrency: Math.min(100, count / 10) }, backend)
    await enough
    await worker.close()
  }
  return { queue, work }
}

export function fillBullOnRedis(setting: PeerSetting, options?: JobsOptions): Promise<Bull> {
  const { host = '', port = 0 } = setting.redis.options
  return fillBull({ ...setting, connection: { host, port }, backend: createRedisBackend }, options)
}
