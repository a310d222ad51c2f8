import path from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as All from '@copycat/all'
import type * as BullMQ from '@copycat/bullmq'
import type * as Cli from '@copycat/cli'
import type * as Console from '@copycat/console'
import type * as ExpressSession from '@copycat/express-session'
import type * as Keyv from '@copycat/keyv'
import type * as SocketIo from '@copycat/socket.io-adapter'

/** The packages of a built checkout. An older one lacks some of what these types declare. */
export type Product = typeof All
  & typeof BullMQ
  & typeof Cli
  & typeof Console
  & typeof ExpressSession
  & typeof Keyv
  & typeof SocketIo

const packages = ['bullmq', 'cli', 'console', 'express-session', 'keyv', 'socket.io-adapter', 'all']

export async function loadProduct(checkout: string): Promise<Product> {
  const urls = packages.map((name) => pathToFileURL(path.join(checkout, 'packages', name, 'dist/index.js')).href)
  const modules: unknown[] = await Promise.all(urls.map((url) => import(url)))
  return Object.assign({}, ...modules) as Product
}
