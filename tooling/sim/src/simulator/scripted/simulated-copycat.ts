import { type Copycat, ResourceClient, type ResourceType } from '@copycat/core'
import { SessionExpiredError } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { ConfigurationError } from '@copycat/utils'
import type { CountedClient } from './counted-client.ts'

/**
 * The Copycat API for one session of a simulated client. It opens and closes with the session, so `close` and `drain` do nothing.
 * @param types the types that replicas support. To create a resource of another type is a mistake of the workload, not a fault.
 */
export function simulatedCopycat(session: CountedClient, types: readonly ResourceType[]): Copycat {
  const resources = new ResourceClient(session, new Serializer(), session.world.logger)
  return {
    exists: (path, options) => resources.exists(path, options),
    typeOf: (path, options) => resources.typeOf(path, options),
    get: (path, type, options) => resources.get(path, type, options),
    create: async (path, type, options) => {
      const isKnown = types.some((known) => known.type === type.type)
      if (!isKnown)
        throw new ConfigurationError(
          'resources',
          types.map((known) => known.type).join(', '),
          `must include ${type.type}, which the workload creates`,
        )

      return resources.create(path, type, options)
    },
    delete: (path, options) => resources.delete(path, options),
    keys: (prefix, options) => resources.keys(prefix, options),
    transaction: (body, options) => resources.transaction(body, options),
    get isOpen() {
      return session.client.isOpen
    },
    session: session.client.session,
    // Answer locally: a request to the cluster would count as an operation of the workload.
    health: () => {
      const isReady = session.client.isOpen && session.client.session.isValid
      return Promise.resolve({ isLive: session.client.isOpen, isReady, canWrite: isReady, problems: [] })
    },
    onFailure: (callback) =>
      session.client.onStateChange((state) => {
        if (state === 'EXPIRED') callback(new SessionExpiredError('the session has ended'))
      }),
    drain: () => Promise.resolve(),
    close: () => Promise.resolve(),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }
}
