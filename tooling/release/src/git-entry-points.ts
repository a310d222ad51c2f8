import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { builtConditions } from '@copycat-tooling/build-config/exports'
import { editManifest, manifestIn } from './project-files.ts'

/**
 * Makes the package in `root` export the packages in its `dist/node_modules`: `@copycat/all` as itself, and each other one as a
 * subpath, such as `./raft/recovery`. `exports` can't point into `node_modules`, so each gets small files that forward to it.
 */
export function writeEntryPoints(root: string): void {
  const dist = path.join(root, 'dist')
  const exports: Record<string, unknown> = { './package.json': './package.json' }

  for (const specifier of publicSpecifiers(path.join(dist, 'node_modules'))) {
    const subpath = specifier.replace(/^@copycat(\/all(?=\/|$))?/, '.')
    const output = subpath === '.' ? 'index' : subpath.slice('./'.length)

    exports[subpath] = builtConditions({ output })
    writeForwarders(path.join(dist, output), specifier)
  }

  editManifest(root, (manifest) => (manifest.exports = exports))
}

function publicSpecifiers(modules: string): string[] {
  return readdirSync(path.join(modules, '@copycat')).flatMap((folder) => {
    const name = `@copycat/${folder}`
    const subpaths = Object.keys(manifestIn(path.join(modules, name)).exports ?? {})

    return subpaths
      .filter((each) => each !== './package.json' && each !== './internal')
      .map((each) => path.posix.join(name, each))
  })
}

/** @param stem the path of the files, without an extension. */
function writeForwarders(stem: string, specifier: string): void {
  const reexport = `export * from '${specifier}'\n`
  // A thread's module exports nothing, so a bundler would drop a static import of it.
  const isThread = specifier.endsWith('/replica-thread')

  mkdirSync(path.dirname(stem), { recursive: true })
  writeFileSync(`${stem}.js`, isThread ? `void import('${specifier}')\n` : reexport)
  writeFileSync(`${stem}.cjs`, `module.exports = require('${specifier}')\n`)
  writeFileSync(`${stem}.d.ts`, reexport)
  writeFileSync(`${stem}.d.cts`, reexport)
}
