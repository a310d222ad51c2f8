// A module hook of Node.js. It makes a process load Copycat's packages from another checkout, so that the same benchmark, with
// the same settings, measures both builds.
import type { InitializeHook, ResolveHook } from 'node:module'
import path from 'node:path'
import { pathToFileURL } from 'node:url'

let checkout: string

/** The options of Node.js that register this hook. */
export function loadingFrom(directory: string): string[] {
  const args = [import.meta.url, { data: path.resolve(directory) }].map((arg) => JSON.stringify(arg)).join()
  return ['--import', `data:text/javascript,${encodeURIComponent(`import { register } from 'node:module'; register(${args})`)}`]
}

/** @public Node.js calls it. */
export const initialize: InitializeHook<string> = (directory) => {
  checkout = directory
}

/** @public Node.js calls it. */
export const resolve: ResolveHook = (specifier, context, nextResolve) => {
  const [scope, name] = specifier.split('/')
  if (scope !== '@copycat') return nextResolve(specifier, context)

  // A package can import itself by its name, so the import is resolved as if it stood in the other checkout's package.
  const parentURL = pathToFileURL(path.join(checkout, 'packages', name!, 'package.json')).href
  return nextResolve(specifier, { ...context, parentURL })
}
