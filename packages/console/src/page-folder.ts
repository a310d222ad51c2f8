import { readdirSync, readFileSync } from 'node:fs'

/**
 * The text of each file in this package's `page` folder, by name. The build replaces this module with one that contains the texts
 * (see `tsup.config.ts`), because a bundled application has no such folder.
 */
export function readPageFolder(): Readonly<Record<string, string>> {
  const folder = new URL('../page/', import.meta.url)
  const names = readdirSync(folder).filter((name) => /\.(css|html|js)$/.test(name))
  return Object.fromEntries(names.map((name) => [name, readFileSync(new URL(name, folder), 'utf8')]))
}
