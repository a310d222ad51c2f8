import { createRequire } from 'node:module'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { ConfigurationError } from '../errors.ts'

/**
 * Resolves the URL of the entry module of one of our worker threads. The module is looked up next to the file that starts the
 * thread, which works in the sources, in the build, and in a bundle that has it as an entry point. Otherwise it is loaded from
 * the installed package.
 * @param specifier names the module as an import does. The last part is also the name of its file.
 * @param from the file that starts the thread, as a path or a URL.
 * @throws {ConfigurationError} when there is neither the file nor the package.
 */
export function threadModule(specifier: string, from: string): string {
  const file = from.startsWith('file:') ? fileURLToPath(from) : from
  const name = path.basename(specifier)
  const { resolve } = createRequire(file)

  for (const place of [`./${name}${path.extname(file)}`, `./${name}.js`, specifier]) {
    try {
      return pathToFileURL(resolve(place)).href
    } catch {
      // Not found: try the next location.
    }
  }

  const rule = `must run next to ${name}.js or an installed package: add the entry point ${specifier} to the bundle`
  throw new ConfigurationError('thread', file, rule)
}

/**
 * Converts a module given as a URL or as an absolute path (as from `require.resolve`) to a URL string.
 * @throws {ConfigurationError} naming `option`.
 */
export function moduleUrl(module: URL | string, option: string): string {
  if (module instanceof URL) return module.href
  if (path.isAbsolute(module)) return pathToFileURL(module).href
  if (URL.canParse(module)) return module

  const rule = "must be a URL or an absolute path: new URL('./file.js', import.meta.url), import.meta.resolve('package')"
  throw new ConfigurationError(option, module, `${rule} or require.resolve('package')`)
}
