import { readFileSync } from 'node:fs'

const specifier = '@copycat/utils/instruments'

/**
 * Removes the instruments of the simulator from a build, both from its code and from the sources in its maps.
 * @returns {NonNullable<import('tsup').Options['esbuildPlugins']>[number]}
 */
export function withoutInstruments() {
  return {
    name: 'without-instruments',
    setup(build) {
      build.onLoad({ filter: /[\\/]src[\\/].*\.ts$/ }, ({ path }) => {
        const text = readFileSync(path, 'utf8')
        return text.includes(specifier) ? { contents: removeInstruments(text, path), loader: 'ts' } : undefined
      })
    },
  }
}

/**
 * Replaces each call of an instrument with a constant, and leaves the folding to esbuild. Its own `define` and `pure` cannot do
 * this, because they apply only to globals and never replace a call with a value.
 * @param {string} text
 * @param {string} file its name, for messages.
 * @returns {string}
 * @throws {Error} when an instrument is used in a way that leaves something behind.
 */
export function removeInstruments(text, file) {
  const result = text
    .replace(new RegExp(`^import \\{( (buggify|cover),?)+ \\} from '${specifier}'$`, 'm'), '')
    .replaceAll(/(?<![\w.])buggify\('[\w.-]+'\)/g, 'false')
    .replaceAll(/(?<![\w.])cover\('[\w.-]+'\)/g, 'void 0')
  const code = result.replaceAll(/^\s*(\/\/|\/?\*).*/gm, '')
  if (code.includes(specifier) || /\b(buggify|cover)\b/.test(code))
    throw new Error(`${file}: import buggify and cover under their own names, and only call them with a string literal`)

  return result
}
