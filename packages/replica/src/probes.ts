import type { Copycat } from '@copycat/core'

/** What a `ProbeHandler` uses of a response. Those of `node:http` and of Express have it, and `reply.raw` of Fastify. */
export interface ProbeResponse {
  writeHead(statusCode: number, headers: Record<string, string>): unknown
  end(body: string): unknown
}

/**
 * Answers an HTTP request with status 200 or 503, and with the health as JSON. The endpoint is unauthenticated, so problems come
 * without their messages, which name addresses, paths and clients.
 *
 * In Fastify, call `reply.hijack()`, and pass `request.raw` and `reply.raw`.
 */
export type ProbeHandler = (request: unknown, response: ProbeResponse) => void

/**
 * A liveness probe, which decides whether the process should be restarted: the answer is 503 when the replica has failed or was
 * closed. A replica that is still opening is live.
 * @param copycat a replica or a client, which need not be open yet.
 */
export function livenessHandler(copycat: Pick<Copycat, 'health'>): ProbeHandler {
  return probe(copycat, 'isLive')
}

/**
 * A readiness probe, which decides whether requests may be sent to this process, and whether the next member may be restarted:
 * the answer is 200 when the replica is ready. It is 503 while the replica is opening, is draining, or has no leader.
 * @param copycat a replica or a client, which need not be open yet.
 */
export function readinessHandler(copycat: Pick<Copycat, 'health'>): ProbeHandler {
  return probe(copycat, 'isReady')
}

function probe(copycat: Pick<Copycat, 'health'>, claim: 'isLive' | 'isReady'): ProbeHandler {
  return (_request, response) => {
    void copycat.health().then((health) => {
      const { isLive, isReady, canWrite, problems } = health
      response.writeHead(health[claim] ? 200 : 503, { 'content-type': 'application/json', 'cache-control': 'no-store' })
      response.end(JSON.stringify({ isLive, isReady, canWrite, problems: problems.map(({ code, since }) => ({ code, since })) }))
    })
  }
}
