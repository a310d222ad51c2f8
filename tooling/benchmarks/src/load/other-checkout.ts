// Makes a process load Copycat's packages from another checkout, so that the same benchmark, with the same settings, measures
// both builds.
import { registerHooks } from 'node:module'
import path from 'node:path'
import { pathToFileURL } from 'node:url'

/** The options of Node.js with which a process calls {@link loadFrom} before anything else. */
export function loadingFrom(directory: string): string[] {
  const [self, checkout] = [import.meta.url, path.resolve(directory)].map((text) => JSON.stringify(text))
  const program = `import { loadFrom } from ${self}; loadFrom(${checkout})`
  return ['--import', `data:text/javascript,${encodeURIComponent(program)}`]
}

/**
 * The hook is a synchronous one, because the other kind starts a thread, whose memory would count against that build.
 * @public the options above call it.
 */
export function loadFrom(checkout: string): void {
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const [scope, name] = specifier.split('/')
      if (scope !== '@copycat') return nextResolve(specifier, context)

      // A package can import itself by its name, so the import is resolved as if it stood in the other checkout's package.
      const parentURL = pathToFileURL(path.join(checkout, 'packages', name!, 'package.json')).href
      return nextResolve(specifier, { ...context, parentURL })
    },
  })
}
