// The program of a page that uses what Safari's missing features could break. It prints one line for each use.
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { formatValue, messageOf } from '@copycat/utils'
import { WebSocketClient } from '@copycat/transport-ws/client'

/** The bundler fills this in. */
declare const member: { host: string; port: number }

class DeclinedError extends Error {}

const copycat = await CopycatClient.open({ members: [member], transport: new WebSocketClient(), strategy: () => [member] })

const map = await copycat.create('/errors', DistributedMap)
await map.set('last', new TypeError('too late'))
console.log(formatValue(await map.get('last'), 100))

const lock = await copycat.create('/lock', DistributedLock)
console.log(await lock.withLock(() => 'locked'))

const queue = await copycat.create('/payments', DistributedJobQueue<Error, string>)
await queue.work((job) => job.step('charge', () => Promise.reject(job.data)).catch(messageOf))
const { id } = await queue.add(new DeclinedError('declined'))
console.log(await queue.result(id))

await copycat.close()
