import { readFileSync } from 'node:fs'
import path from 'node:path'
import { isolatedDeclarationSync } from 'oxc-transform'
import { rollup } from 'rollup'
import { dts } from 'rollup-plugin-dts'

const declarationOf = (source) => source.replace(/\.ts$/, '.d.ts')

/**
 * Writes the declarations of a package to its `dist`, as `.d.ts` and `.d.cts`. Thanks to `isolatedDeclarations`, oxc derives them
 * from each file alone, without a type checker. Rollup then bundles them, which drops whatever no entry point exposes.
 * @param {string} folder absolute path of the package.
 * @param {Readonly<Record<string, string>>} entries source files by the name of their output.
 */
export async function writeDeclarations(folder, entries) {
  const bundle = await rollup({
    input: Object.fromEntries(Object.entries(entries).map(([name, file]) => [name, declarationOf(path.join(folder, file))])),
    external: (id) => !id.startsWith('.') && !path.isAbsolute(id),
    plugins: [isolatedDeclarations(), dts()],
    onwarn(warning, warn) {
      // A thread's entry point exports nothing, and entry points may share types that neither of them exports.
      if (warning.code !== 'EMPTY_BUNDLE' && !warning.message.includes('private shared type exports')) warn(warning)
    },
  })

  const dir = path.join(folder, 'dist')
  for (const extension of ['d.ts', 'd.cts'])
    await bundle.write({ dir, entryFileNames: `[name].${extension}`, chunkFileNames: `types-[hash].${extension}` })
  await bundle.close()
}

/**
 * Presents each source file to Rollup as the declaration file that would lie beside it.
 * @returns {import('rollup').Plugin}
 */
function isolatedDeclarations() {
  return {
    name: 'isolated-declarations',
    resolveId: (id, importer) => (importer === undefined ? id : declarationOf(path.resolve(path.dirname(importer), id))),
    load(id) {
      const file = id.replace(/\.d\.ts$/, '.ts')
      const { code, errors } = isolatedDeclarationSync(file, readFileSync(file, 'utf8'))
      if (errors.length > 0) this.error(errors.map(({ codeframe, message }) => codeframe ?? message).join('\n'))

      // oxc repeats a private method for each of its overloads, which TypeScript rejects.
      return code.replace(/^(\s*private [\w ]+;\n)\1+/gm, '$1')
    },
  }
}
