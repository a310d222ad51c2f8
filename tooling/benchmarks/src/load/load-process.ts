import type { JobQueue } from './job-queues.ts'
import type { Member } from './member.ts'
import type { LoadReply, LoadRequest, StoreAddress, Work } from './messages.ts'
import { prepareTraffic, runTraffic } from './run-traffic.ts'
import { failOver, fill, runWindow } from './run-window.ts'
import type { Store } from './store.ts'
import { countWork, watchSyncs } from './work-counter.ts'
import { measureWorkflows, type Workflows } from './workflows/workflows.ts'

/** Clients that connect at the same time. With many more, a busy machine misses their connect timeout. */
const connectBatch = 10

/**
 * The main process tells this one to open clients of a store and to put load on it. Copycat's servers run this program too,
 * because they are embedded in applications.
 */
const stores: Store[] = []
let jobs: JobQueue | undefined
let workflows: Workflows | undefined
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
    case 'openJobs': {
      const { openJobs } = await import('./job-queues.ts')
      jobs = await openJobs(request.address, request.library, request.size)
      return {}
    }
    case 'runJobs': {
      const { jobWorkloads } = await import('./job-queues.ts')
      return { figure: await jobWorkloads[request.workload](jobs!, request.count) }
    }
    case 'openWorkflows':
      workflows = await openWorkflows(request.address)
      return {}
    case 'runWorkflows':
      return { figure: await measureWorkflows(workflows!, request.load) }
    case 'close':
      await Promise.all([...stores.splice(0).map((store) => store.close()), jobs?.[Symbol.asyncDispose](), workflows?.close()])
      jobs = workflows = undefined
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
    case 'dbos':
    case 'restate':
      throw new Error(`${address.kind} is no store`)
  }
}

async function openWorkflows(address: StoreAddress): Promise<Workflows> {
  switch (address.kind) {
    case 'copycat':
      return (await import('./workflows/copycat-workflows.ts')).openCopycatWorkflows(address)
    case 'redis':
      return (await import('./workflows/bullmq-workflows.ts')).openBullmqWorkflows(address)
    case 'dbos':
      return (await import('./workflows/dbos-workflows.ts')).openDbosWorkflows(address)
    case 'restate':
      return (await import('./workflows/restate-workflows.ts')).openRestateWorkflows(address)
    case 'etcd':
    case 'zookeeper':
    case 'redis-replicas':
      throw new Error(`${address.kind} has no workflows`)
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
