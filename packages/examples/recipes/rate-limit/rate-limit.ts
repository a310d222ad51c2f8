// Limits the requests of each address to Express, counted over all instances:
//   app.use(rateLimit(limits.of('api', { max: 100, duration: 60_000 })))
import type { RateLimit } from '@copycat/all'
import type { RequestHandler } from 'express'

export function rateLimit(limit: RateLimit): RequestHandler {
  return async (request, response, next) => {
    const { allowed, retryAfter, isUnreachable } = await limit.take(request.ip ?? '')
    if (allowed) next()
    else response.set('Retry-After', `${Math.ceil(retryAfter / 1000)}`).sendStatus(isUnreachable ? 503 : 429)
  }
}
