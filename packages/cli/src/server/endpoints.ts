import { createServer, type RequestListener, type Server } from 'node:http'
import { collectMetrics } from '@copycat/metrics'
import { collectDefaultMetrics, Registry } from '@prometheus-io/client'
import { CommandFailure } from '../failure.ts'

/** The HTTP ports of `copycat server`, with their paths. Probes and metrics may share a port. */
export class Endpoints implements Disposable {
  private readonly host: string
  private readonly ports = new Map<number, Map<string, RequestListener>>()
  private readonly opened: Server[] = []
  private metrics: Disposable | undefined

  /** @param host the replica's listen address, so that the endpoints are not exposed more widely than the replica. */
  constructor(host: string) {
    this.host = host
  }

  /** @throws (rejects) {CommandFailure} when the port is taken. */
  async serve(port: number, path: string, handler: RequestListener): Promise<void> {
    const paths = this.ports.get(port) ?? (await this.listen(port))
    paths.set(path, handler)
  }

  /** Answers `/metrics` for Prometheus, with the metrics of the process too. Call it before the replica opens. */
  async serveMetrics(port: number): Promise<void> {
    const register = new Registry()
    await this.serve(port, '/metrics', (_request, response) => {
      register.metrics().then(
        (text) => response.writeHead(200, { 'content-type': register.contentType }).end(text),
        () => response.writeHead(500).end(),
      )
    })

    this.metrics = collectMetrics({ register })
    collectDefaultMetrics({ register })
  }

  [Symbol.dispose](): void {
    this.metrics?.[Symbol.dispose]()
    // A connection that has sent no request would keep the process alive.
    for (const server of this.opened) server.close().closeAllConnections()
  }

  private async listen(port: number): Promise<Map<string, RequestListener>> {
    const paths = new Map<string, RequestListener>()
    const server = createServer((request, response) => {
      const handler = paths.get(request.url?.split('?')[0] ?? '')
      if (handler === undefined) response.writeHead(404).end()
      else handler(request, response)
    })

    await new Promise<void>((resolve, reject) => {
      server.once('error', (cause) =>
        reject(new CommandFailure(`The probe or metrics server cannot listen: ${cause.message}.`, undefined, { cause })),
      )
      server.listen(port, this.host, resolve)
    })

    this.opened.push(server)
    this.ports.set(port, paths)
    return paths
  }
}
