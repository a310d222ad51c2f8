// A server that Kubernetes or a load balancer can watch, and that stops without losing requests.
import type { Server } from 'node:http'
import { type Copycat, drainOnSignals } from '@copycat/all'
import type { Express } from 'express'

export function serve(copycat: Copycat, app: Express, port: number): Server {
  // Liveness: restart the process if this fails. Readiness: send it no requests while this fails.
  app.get('/livez', async (_request, response) => void response.sendStatus((await copycat.health()).isLive ? 200 : 503))
  app.get('/readyz', async (_request, response) => void response.sendStatus((await copycat.health()).isReady ? 200 : 503))
  const server = app.listen(port)

  // At SIGTERM: no new connections, the end of all requests, then the end of the work in hand and of the session.
  // A replica that has failed for good ends the process in the same way, so that its supervisor starts it again.
  drainOnSignals(copycat, { before: () => new Promise((resolve) => server.close(resolve)) })
  return server
}
