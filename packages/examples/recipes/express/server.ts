// A server that Kubernetes or a load balancer can watch, and that stops without losing requests.
import type { Server } from 'node:http'
import { type Copycat, drainOnSignals } from '@copycat/all'
import type { Express } from 'express'

export function serve(copycat: Copycat, app: Express, port: number): Server {
  // Liveness: restart the process if this fails.
  app.get('/livez', async (_request, response) => {
    const { isLive } = await copycat.health()
    response.sendStatus(isLive ? 200 : 503)
  })

  // Readiness: send it no requests while this fails.
  app.get('/readyz', async (_request, response) => {
    const { isReady } = await copycat.health()
    response.sendStatus(isReady ? 200 : 503)
  })

  const server = app.listen(port)

  // On SIGTERM, stop accepting connections, finish the requests and the running jobs, and then close the session.
  // A replica that has failed for good shuts down in the same way, so that its supervisor restarts it.
  drainOnSignals(copycat, { before: () => new Promise((resolve) => server.close(resolve)) })
  return server
}
