import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { entryPoints } from '@copycat-tooling/build-config/exports'
import { Application, Converter, ReflectionKind } from 'typedoc'
import type { Context, DocumentationEntryPoint, TypeDocOptions } from 'typedoc'
import type { PluginOptions } from 'typedoc-plugin-markdown'
import { compilerOptions } from '../snippets.ts'
import { publishedFolders } from './pages.ts'
import { referenceOrderOf, referencePageOf, renderReferenceIndex } from './reference-index.ts'

/** A module that users import. */
export interface PublicModule {
  /** As in an import, such as `@copycat/kit`. */
  readonly name: string
  /** The description of its package. */
  readonly description: string
  /** Absolute path of its source file. */
  readonly source: string
}

/** What the reference says about a module. */
export interface DocumentedModule {
  readonly name: string
  /** The names that the module exports. */
  readonly exported: readonly string[]
  /** Those of them that have no place in the reference. */
  readonly missing: readonly string[]
}

/** How the pages look. */
const pageOptions: Partial<PluginOptions & TypeDocOptions> = {
  name: 'API reference',
  plugin: ['typedoc-plugin-markdown'],
  readme: 'none',
  logLevel: 'Warn',
  disableSources: true,
  sortEntryPoints: false,
  router: 'module',
  entryFileName: 'index',
  excludeScopesInPaths: true,
  hideBreadcrumbs: true,
  hidePageHeader: true,
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  enumMembersFormat: 'table',
  typeDeclarationFormat: 'table',
  sanitizeComments: true,
  // Headings of the same name, such as those of methods, get ids of their own.
  useCustomAnchors: true,
}

/**
 * The entry points of all packages, the lowest layer first. What is called internal is for other packages of Copycat only, and
 * users import the tools for tests from `@copycat/testing`.
 */
export function publicModules(root: string): PublicModule[] {
  return publishedFolders(root).flatMap((folder) => {
    const directory = path.join(root, 'packages', folder)
    const { name, description, exports } = JSON.parse(readFileSync(path.join(directory, 'package.json'), 'utf8')) as {
      readonly name: string
      readonly description: string
      readonly exports: Readonly<Record<string, unknown>>
    }

    return entryPoints(exports)
      .filter(({ subpath }) => subpath !== './internal' && subpath !== './testing')
      .map(({ subpath, source }) => ({ name: path.posix.join(name, subpath), description, source: path.join(directory, source) }))
  })
}

/**
 * Writes the API reference as Markdown to `directory`, a page for each module.
 * @throws when typedoc has a warning, for example about a `{@link}` to nothing.
 */
export async function writeReference(
  modules: readonly PublicModule[],
  root: string,
  directory: string,
): Promise<DocumentedModule[]> {
  const sources = modules.map(({ source }) => source)

  // Without readers of configuration files: these would bring in all tests.
  const application = await Application.bootstrapWithPlugins(
    { ...pageOptions, entryPoints: sources, outputs: [{ name: 'markdown', path: directory }] },
    [],
  )
  application.options.setCompilerOptions(sources, compilerOptions(root), undefined)

  const entries = (application.getEntryPoints() ?? []).map((entry, at) => ({ ...entry, displayName: modules[at]!.name }))
  application.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }: Context) => {
    // It lets `instanceof` work across copies of a package. Nobody calls it.
    for (const property of project.getReflectionsByKind(ReflectionKind.Property))
      if (property.name === '[hasInstance]') project.removeReflection(property)
  })

  const project = application.converter.convert(entries)
  application.validate(project)
  await application.generateOutputs(project)
  if (application.logger.hasErrors() || application.logger.hasWarnings()) throw new Error('the API reference has warnings')

  writeFileSync(path.join(directory, 'index.md'), renderReferenceIndex(modules))

  return entries.map((entry, at) => {
    const { name } = modules[at]!
    const exported = exportsOf(entry)

    const file = path.join(directory, referencePageOf(name))
    const page = readFileSync(file, 'utf8')
      // typedoc takes the tag after an example for a part of the example.
      .replaceAll(/\n+@packageDocumentation\n/g, '\n')
      // The title `@copycat/replica` would have the id of the class `CopycatReplica`.
      .replace(/^# .*$/m, '$& {#module}')
    writeFileSync(file, `---\norder: ${referenceOrderOf(name)}\n---\n${page}`)

    return { name, exported, missing: withoutHeading(page, exported) }
  })
}

/** Those of `names` that are not the heading of a section. Functions have `()` after their name. */
export function withoutHeading(markdown: string, names: readonly string[]): string[] {
  const headings = new Set(
    [...markdown.matchAll(/^### (?:`abstract` )?([\w$\\]+)/gm)].map((match) => match[1]!.replaceAll('\\', '')),
  )
  return names.filter((name) => !headings.has(name))
}

/** What the compiler sees of a module from outside. */
function exportsOf({ program, sourceFile }: DocumentationEntryPoint): string[] {
  const checker = program.getTypeChecker()
  const module = checker.getSymbolAtLocation(sourceFile)
  return module === undefined ? [] : checker.getExportsOfModule(module).map((symbol) => symbol.name)
}
