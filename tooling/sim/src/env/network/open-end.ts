import type { Connection, TransportError } from '@copycat/transport'
import { StreamConnection, type StreamConnectionOptions } from '@copycat/transport-stream/test/white-box'
import type { SimContext } from '@copycat-tooling/virtual-time/scheduler'
import type { Fabric } from './fabric.ts'
import { MessageConnection } from './message-connection.ts'
import { Signal } from './packet.ts'
import { PipeByteStream } from './pipe-byte-stream.ts'
import type { Wire } from './wire.ts'

/** `Transport.name` of the simulated network. */
export const simTransportName = 'sim/1'

/** One end of a simulated connection, which carries either whole messages or a byte stream. */
export interface OpenEnd {
  readonly connection: Connection
  /**
   * Sets a callback that is called once. Without an error, both sides know the connection, and no message has been delivered yet.
   */
  onOpen(callback: (error: TransportError | undefined) => void): void
  /** Sets a callback for the end of the connection on this side. Called at once if it has ended already. */
  onEnded(callback: () => void): void
}

/** Opens the connection of the dialing side. The other side has accepted. */
export function openDialing(fabric: Fabric, context: SimContext, wire: Wire, remoteAddress: string): OpenEnd {
  const end = wire.dialing

  // The timeout of `connect` covers the handshake.
  const limits = { handshakeTimeout: Infinity }
  if (wire.depth === 'stream') return overPipe(fabric, context, new PipeByteStream(fabric, context, end, remoteAddress), limits)

  const connection = new MessageConnection(fabric, context, end, remoteAddress)
  end.send(new Signal(() => wire.onReady?.()))
  return { connection, onOpen: (callback) => callback(undefined), onEnded: (callback) => connection.onEnded(callback) }
}

/** Opens the connection of the accepting side. The dialing side does not yet know that it was accepted. */
export function openAccepting(fabric: Fabric, context: SimContext, wire: Wire): OpenEnd {
  const end = wire.accepting
  const remoteAddress = `${wire.dialing.host}:client`
  if (wire.depth === 'stream') return overPipe(fabric, context, new PipeByteStream(fabric, context, end, remoteAddress), accepts)

  const connection = new MessageConnection(fabric, context, end, remoteAddress)
  return {
    connection,
    onOpen: (callback) => {
      wire.onReady = () => callback(undefined)
    },
    onEnded: (callback) => connection.onEnded(callback),
  }
}

/** Simulated processes are trusted. */
const accepts: Partial<StreamConnectionOptions> = {
  role: 'accepting',
  authentication: { secrets: [], withoutSecret: { role: 'member', name: '' } },
}

function overPipe(fabric: Fabric, context: SimContext, pipe: PipeByteStream, options: Partial<StreamConnectionOptions>): OpenEnd {
  const connection = new StreamConnection(pipe, {
    ...fabric.options.limits,
    frameTimeout: fabric.options.frameTimeout,
    ...options,
    context,
    logger: context.logger,
    transportName: simTransportName,
  })
  return { connection, onOpen: (callback) => connection.onOpen(callback), onEnded: (callback) => pipe.onEnded(callback) }
}
