import path from 'node:path'
import type { Package } from '@arethetypeswrong/core'

const declarationFile = /\.d\.[cm]?ts$/
const relativeImport = /(?:from|import)\s*\(?['"](\.[^'"]+)['"]/g

/** The declaration files of a packed package that neither its `exports` name, nor these import. */
export function unreachedDeclarations(files: Pick<Package, 'packageName' | 'listFiles' | 'readFile'>): string[] {
  const root = `/node_modules/${files.packageName}`
  const declarations = files.listFiles().filter((file) => declarationFile.test(file))
  const { exports } = JSON.parse(files.readFile(`${root}/package.json`)) as { exports?: unknown }
  const reached = new Set(targetsOf(exports).map((target) => path.posix.join(root, target)))

  for (const file of reached) {
    if (!declarations.includes(file)) continue
    for (const [, specifier] of files.readFile(file).matchAll(relativeImport))
      reached.add(path.posix.join(path.posix.dirname(file), specifier!.replace(/\.([cm]?)js$/, '.d.$1ts')))
  }

  return declarations.filter((file) => !reached.has(file))
}

function targetsOf(exports: unknown): string[] {
  return typeof exports === 'string' ? [exports] : Object.values(exports ?? {}).flatMap(targetsOf)
}
