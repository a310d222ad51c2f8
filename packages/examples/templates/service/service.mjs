import { createServer } from 'node:http'
import { DistributedJobQueue, DistributedMap, drainOnSignals, livenessHandler, openCopycat, readinessHandler } from '@copycat/all'
import { collectMetrics } from '@copycat/metrics'
import { register } from '@prometheus-io/client'
import { startBackups } from './backups.mjs'

collectMetrics({ register })

// The environment says what this process becomes. It does not wait for the cluster, so that the probes can answer meanwhile.
const copycat = await openCopycat({ thread: 'worker', waitForCluster: false })
const name = () => (copycat.server === undefined ? 'a client' : `member ${copycat.server.memberId}`)

/** A shutdown during start-up cancels the calls that are still waiting for the cluster. That is not a failure. */
function ignoreShutdown(error) {
  if (error.code !== 'COPYCAT_CLOSED') throw error
}

/** Opens what all instances share, and starts the workers of this one. */
async function openShop() {
  const chores = await copycat.create('/chores', DistributedJobQueue)
  // If an update brings a new type, calls are refused until all instances have it. The start-up must not wait for that.
  chores
    .waitUntilCreated()
    .then(() => chores.schedule('report', { cron: '0 3 * * *', timeZone: 'Europe/Lisbon' }, 'the sales report'))
    .catch(ignoreShutdown)
    .catch(console.error)
  await chores.work(({ data }) => console.log('writing', data))

  const mails = await copycat.create('/mails', DistributedJobQueue)
  await mails.work(({ data }) => console.log('sending a mail to', data), { concurrency: 5 })

  /** @type {DistributedMap<string, string>} */
  const settings = await copycat.create('/settings', DistributedMap)
  const localSettings = await settings.local()

  startBackups(copycat).catch(ignoreShutdown).catch(console.error)
  console.log(`${name()} is ready`)
  return { mails, settings, localSettings }
}

/** Your routes, or those of Express or Fastify. These let anybody in. */
async function answer({ method, url }) {
  const { mails, settings, localSettings } = await opening
  const { pathname, searchParams } = new URL(url, 'http://shop')

  switch (`${method} ${pathname}`) {
    case 'GET /':
      return { status: 200, text: `${localSettings.get('greeting') ?? 'Hello'} from ${name()}` }
    case 'PUT /greeting':
      await settings.set('greeting', searchParams.get('text') ?? 'Hello')
      return { status: 200, text: 'changed' }
    case 'POST /mails': {
      const job = await mails.add(searchParams.get('to') ?? 'nobody')
      return { status: 202, text: `job ${job.id}` }
    }
    default:
      return { status: 404, text: 'there is no such page' }
  }
}

// The probes must not wait for `openShop`: it may take long to read the log, or to find the other instances.
const probes = new Map([
  ['/live', livenessHandler(copycat)],
  ['/ready', readinessHandler(copycat)],
])

const host = process.env.LISTEN_HOST ?? '127.0.0.1'
const server = createServer((request, response) => {
  if (probes.has(request.url)) return probes.get(request.url)(request, response)

  void answer(request)
    .catch((error) => {
      console.error(error)
      return { status: 503, text: 'that has failed' }
    })
    .then(({ status, text }) => response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`))
}).listen(Number(process.env.PORT ?? 8000), host)

// Metrics name your queues and clients, so they have a port of their own that the users of the service cannot reach.
if (process.env.METRICS_PORT) {
  const metrics = createServer((_request, response) => {
    register.metrics().then(
      (text) => response.writeHead(200, { 'content-type': register.contentType, connection: 'close' }).end(text),
      (error) => response.destroy(error),
    )
  })
  metrics.listen(Number(process.env.METRICS_PORT), host).unref()
}

// On SIGTERM, the requests end first, then the running jobs, and then the process.
drainOnSignals(copycat, { before: () => new Promise((closed) => server.close(closed)) })

const opening = openShop()
await opening.catch(ignoreShutdown)
