import type { Member } from './member.ts'
import type { LoadReply, LoadRequest, StoreAddress, Work } from './messages.ts'
import { prepareTraffic, runTraffic } from './run-traffic.ts'
import { failOver, fill, runWindow } from './run-window.ts'
import type { Store } from './store.ts'
import { countWork, watchSyncs } from './work-counter.ts'

/** Clients that connect at the same time. With many more, a busy machine misses their connect timeout. */
const connectBatch = 10

/**
 * The main process tells this one to open clients of a store and to put load on it. Copycat's servers run this program too,
 * because they are embedded in applications.
 */
const stores: Store[] = []
let member: Member | undefined
let stopCounting: (() => Work) | undefined

async function carryOut(request: LoadRequest): Promise<LoadReply> {
  switch (request.type) {
    case 'open':
      while (stores.length < request.clients) {
        const length = Math.min(connectBatch, request.clients - stores.length)
        stores.push(...(await Promise.all(Array.from({ length }, () => open(request.address)))))
      }
      return {}
    case 'fill':
      await fill(opened()[0]!, request.keys, request.size)
      return {}
    case 'run':
      return { result: await runWindow(opened(), request.window) }
    case 'embed': {
      const { openEmbeddedStore } = await import('./stores/embedded-store.ts')
      stores.push(await openEmbeddedStore(request.options))
      return {}
    }
    case 'prepareTraffic':
      await prepareTraffic(opened()[0]!, request.seed)
      return {}
    case 'runTraffic':
      return { latencies: await runTraffic(opened()[0]!, request.traffic) }
    case 'failOver':
      return { outage: await failOver(opened()[0]!, request.pid, request.signal) }
    case 'close':
      await Promise.all(stores.splice(0).map((store) => store.close()))
      return {}
    case 'startMember': {
      watchSyncs()
      const { openMember } = await import('./member.ts')
      member = await openMember(request.options)
      return {}
    }
    case 'status':
      return { status: await member!.status() }
    case 'startCounting':
      stopCounting = countWork(() => member?.lastIndex() ?? 0)
      return {}
    case 'stopCounting':
      return { work: stopCounting!() }
  }
}

/** Loads only the client that is measured. */
async function open(address: StoreAddress): Promise<Store> {
  switch (address.kind) {
    case 'copycat':
      return member?.openStore() ?? (await import('./stores/copycat-store.ts')).openCopycatStore(address)
    case 'etcd':
      return (await import('./stores/etcd-store.ts')).openEtcdStore(address)
    case 'zookeeper':
      return (await import('./stores/zookeeper-store.ts')).openZooKeeperStore(address)
    case 'redis':
    case 'redis-replicas':
      return (await import('./stores/redis-store.ts')).openRedisStore(address)
  }
}

function opened(): readonly Store[] {
  if (stores.length === 0) throw new Error('no store is open')
  return stores
}

process.on('message', (request: LoadRequest) => {
  const answer = (reply: LoadReply): void => {
    process.send!(reply)
  }
  carryOut(request).then(answer, (error: unknown) =>
    answer({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) }),
  )
})

process.on('disconnect', () => process.exit(0))
