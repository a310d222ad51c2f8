import { readFileSync, realpathSync } from 'node:fs'
import { copyFile } from 'node:fs/promises'
import path from 'node:path'

/**
 * The libraries of which a package's build contains a copy, by the package's folder. Those of the transports come only as ES
 * modules, which Jest can't load, so only the CommonJS build contains them.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const bundledLibraries = {
  'transport-stream': ['@exodus/bytes'],
  serializer: ['msgpackr'],
  'transport-tcp': ['asn1js'],
  'transport-ws': ['@noble/hashes'],
}

/**
 * Copies the licences of the libraries that a package's build contains to its `dist`.
 * @param {string} folder absolute path of the package.
 */
export async function copyLicences(folder) {
  const copy = async (name, modules) => {
    const library = realpathSync(path.join(modules, name))
    const target = `${name.replace('@', '').replace('/', '-')}.LICENSE`
    await copyFile(path.join(library, 'LICENSE'), path.join(folder, 'dist', target))

    // pnpm links a library's dependencies beside it.
    const { dependencies = {} } = JSON.parse(readFileSync(path.join(library, 'package.json'), 'utf8'))
    for (const dependency of Object.keys(dependencies)) await copy(dependency, library.slice(0, -name.length))
  }

  for (const name of bundledLibraries[path.basename(folder)] ?? []) await copy(name, path.join(folder, 'node_modules'))
}
