import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, type Plugin } from 'esbuild'
import { mutants } from '../../mutants/index.ts'
import type { Edit } from '../../mutants/mutant.ts'
import { editSource, pathOf } from '../mutation/edit-source.ts'

/** Below `node_modules`, where a bundle finds packages that are not in it, and where Vitest takes it as it is. */
const cache = path.resolve(import.meta.dirname, '../../node_modules/.cache')
let directory: string | undefined
const bundles = new Map<string, Promise<string>>()

/** @returns the new text of a source file. */
type Change = (file: string, text: string) => string

/** What is changed in the sources of a bundle. The files themselves stay as they are. */
export interface BundleChanges {
  /** Name of the bug that is put back. */
  readonly mutant?: string | undefined
  /** Further changes of sources. */
  readonly edits?: readonly Edit[]
  /** Begins the names of private fields, which are public then. Without it they stay private. */
  readonly privatePrefix?: string
}

/**
 * A module of this repository with everything that it imports, as one file: made of the sources at the first call and removed at
 * exit. A loader that compiles file by file gives every closure its name when it is made, which costs a run a fifth of its time.
 * @param entry absolute path of the module.
 */
export function bundle(entry: string, { mutant, edits: others = [], privatePrefix }: BundleChanges = {}): Promise<string> {
  const edits = [...(mutants.find(({ name }) => name === mutant)?.edits ?? []), ...others]
  const change = (file: string, text: string): string => {
    const edited = editSource(
      text,
      edits.filter((edit) => pathOf(edit) === file),
    )
    // After a quote, `#` begins a subpath import.
    return privatePrefix === undefined ? edited : edited.replace(/(?<!')#([a-z]\w*)/g, `${privatePrefix}$1`)
  }

  const key = JSON.stringify([entry, edits, privatePrefix])
  let made = bundles.get(key)
  if (made === undefined) bundles.set(key, (made = write(entry, change, `${bundles.size}.mjs`)))
  return made
}

/** The module `entry` as {@link bundle} makes it, in this process. */
export async function importBundle<Module>(entry: string, changes?: BundleChanges): Promise<Module> {
  return (await import(/* @vite-ignore */ pathToFileURL(await bundle(entry, changes)).href)) as Module
}

async function write(entry: string, change: Change, name: string): Promise<string> {
  const outfile = path.join((directory ??= temporaryDirectory()), name)
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    conditions: ['@copycat/source'],
    external: ['vitest'],
    logLevel: 'error',
    plugins: [changing(change)],
    // msgpackr looks for its optional native part.
    banner: { js: "import { createRequire as requireOf } from 'node:module'\nconst require = requireOf(import.meta.url)" },
  })
  return outfile
}

/** Changes the sources while esbuild reads them. */
function changing(change: Change): Plugin {
  return {
    name: 'changes',
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]src[\\/].*\.ts$/ }, async ({ path: file }) => ({
        contents: change(file, await readFile(file, 'utf8')),
        loader: 'ts',
      }))
    },
  }
}

function temporaryDirectory(): string {
  mkdirSync(cache, { recursive: true })
  const made = mkdtempSync(path.join(cache, 'bundles-'))
  const remove = (): void => rmSync(made, { recursive: true, force: true })
  process.once('exit', remove)

  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      remove()
      process.kill(process.pid, signal)
    })
  }

  return made
}
