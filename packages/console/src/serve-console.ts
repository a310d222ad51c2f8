import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { formatAddress } from '@copycat/protocol'
import { withoutAsyncContext } from '@copycat/utils'
import { createConsole } from './console-handler.ts'
import type { ServeConsoleOptions } from './options.ts'

/** A console that listens. */
export interface ServedConsole extends AsyncDisposable {
  /** Where a browser finds it. */
  readonly url: string
  /** Stops listening, and ends the connections of open pages. */
  close(): Promise<void>
}

/**
 * Serves the console by HTTP, on this machine only unless `host` says otherwise. Resolves when it listens.
 * @throws (rejects) {ConfigurationError}, and what listening throws, such as `EADDRINUSE`.
 *
 * @example
 * ```ts
 * const { url } = await serveConsole({ ...copycat.connection, token: process.env.CONSOLE_TOKEN! })
 * ```
 */
export async function serveConsole({ host = '127.0.0.1', port = 0, ...options }: ServeConsoleOptions): Promise<ServedConsole> {
  const { handler, disconnect } = createConsole(options)
  const server = createServer(handler)
  await withoutAsyncContext(
    () => new Promise<void>((resolve, reject) => server.once('error', reject).listen(port, host, resolve)),
  )

  const close = async (): Promise<void> => {
    const closed = new Promise<void>((resolve) => void server.close(() => resolve()))
    server.closeAllConnections()
    disconnect()
    await closed
  }

  const { port: bound } = server.address() as AddressInfo
  return { url: `http://${formatAddress({ host, port: bound })}/`, close, [Symbol.asyncDispose]: close }
}
