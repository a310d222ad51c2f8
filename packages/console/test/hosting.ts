import { once } from 'node:events'
import { createServer, request as httpRequest, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import express from 'express'
import { onTestFinished } from 'vitest'
import { createConsole } from '../src/console-handler.ts'
import type { ConsoleOptions } from '../src/options.ts'

/** @returns the server's address, without a final slash. */
export async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  onTestFinished(() => {
    server.close()
    server.closeAllConnections()
  })

  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

export function handlerOf(options: ConsoleOptions): RequestListener {
  const { handler, disconnect } = createConsole(options)
  onTestFinished(disconnect)
  return handler
}

/** Mounts a console after an application's body parsers. @returns its address, without a final slash. */
export async function underExpress(options: ConsoleOptions): Promise<string> {
  const app = express().use(express.json(), express.urlencoded()).use('/admin/copycat', handlerOf(options))
  return `${await listen(app)}/admin/copycat`
}

/** Serves a console behind a proxy that removes a prefix, and knows no other paths. @returns the address, as above. */
export async function behindProxy(options: ConsoleOptions): Promise<string> {
  const prefix = '/ops/copycat'
  const upstream = await listen(handlerOf(options))

  const proxy = await listen((request, response) => {
    const { url = '', method, headers } = request
    if (!url.startsWith(`${prefix}/`)) return void response.writeHead(404).end()

    const forwarded = httpRequest(upstream + url.slice(prefix.length), { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    )
    request.pipe(forwarded.on('error', () => response.destroy()))
  })
  return proxy + prefix
}
