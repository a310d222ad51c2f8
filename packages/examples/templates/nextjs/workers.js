import { subscribe } from 'node:diagnostics_channel'
import { setTimeout as delay } from 'node:timers/promises'
import { drainOnSignals } from '@copycat/all'
import { shop } from './shop.js'

// On SIGTERM, Next.js exits as soon as its requests have ended, in the middle of a job. This variable leaves the end to us.
const endsItself = process.env.NEXT_MANUAL_SIG_HANDLE !== undefined
if (!endsItself && process.env.NODE_ENV === 'production') throw new Error('set NEXT_MANUAL_SIG_HANDLE=true, as `npm start` does')

// Next.js does not hand out its HTTP server, but Node.js tells of it with each request.
const servers = new Set()
subscribe('http.server.request.start', ({ server }) => servers.add(server))
const closeServers = () => Promise.all([...servers].map((server) => new Promise((closed) => server.close(closed))))

const { copycat, mails } = await shop()

// The requests end first, then the running jobs, and then the process. It also exits if Copycat fails.
if (endsItself) drainOnSignals(copycat, { before: closeServers })

await mails.work(async ({ data }) => {
  console.log('sending a mail to', data)
  await delay(3_000) // the real work
  console.log('sent a mail to', data)
})
