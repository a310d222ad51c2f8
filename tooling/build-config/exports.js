/** The condition under which the packages of the workspace see each other's sources. */
export const sourceCondition = '@copycat/source'

/**
 * @typedef {{ readonly subpath: string, readonly source: string, readonly output: string }} EntryPoint
 * An entry point of a package: its path in `exports`, its source file, and the name of its files in `dist`.
 */

/**
 * The entry points of a package that are built. The simulator's instruments and what lies in `test` exist only as sources.
 * @param {Readonly<Record<string, unknown>>} exports of its package.json.
 * @returns {EntryPoint[]}
 */
export function entryPoints(exports) {
  return Object.entries(exports).flatMap(([subpath, conditions]) => {
    const source = conditions?.[sourceCondition]
    if (source === undefined || source.endsWith('/instruments.ts') || !source.startsWith('./src/')) return []

    const output = subpath === '.' ? 'index' : subpath.slice('./'.length)
    return [{ subpath, source, output }]
  })
}

/**
 * What a package.json says about the entry points, all of it derived from their source files. Node.js
 * knows `module-sync`, so that `import` and `require` load one copy. Jest and older tools take the CommonJS files.
 * @param {Readonly<Record<string, unknown>>} exports of its package.json, where only the source files count.
 */
export function entryPointFields(exports) {
  const entries = entryPoints(exports)
  const built = Object.fromEntries(entries.map((entry) => [entry.subpath, builtConditions(entry)]))
  const all = Object.fromEntries(
    Object.entries(exports).map(([subpath, conditions]) => [
      subpath,
      built[subpath] === undefined ? conditions : { [sourceCondition]: conditions[sourceCondition], ...built[subpath] },
    ]),
  )

  return {
    // For tools that don't know `exports`.
    main: './dist/index.cjs',
    types: './dist/index.d.cts',
    exports: all,
  }
}

/** @param {Pick<EntryPoint, 'output'>} entry */
export function builtConditions({ output }) {
  const module = { types: `./dist/${output}.d.ts`, default: `./dist/${output}.js` }
  const commonJs = { types: `./dist/${output}.d.cts`, default: `./dist/${output}.cjs` }
  return { 'module-sync': module, require: commonJs, default: module }
}
