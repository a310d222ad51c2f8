import { readFileSync } from 'node:fs'
import path from 'node:path'
import { entryPoints } from '@copycat-tooling/build-config/exports'
import ts from 'typescript'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { Workspace } from './workspace.ts'

/** How much there is for users to learn, and for us to keep. */
export interface Surface {
  readonly packages: number
  /** The declarations that published entry points export, except the internal ones. A re-export is not another name. */
  readonly names: number
  /** The fields of public types whose names end in `Options`. A field that several types inherit counts once. */
  readonly optionFields: number
  /** The options of `openCopycat`, including the inherited ones. */
  readonly openOptions: number
}

const limits = { names: 550, openOptions: 25 }
const openOptionsType = 'OpenCopycatOptions'

/** Keeps the public surface within its limits. */
export function checkSurface({ names, openOptions }: Surface): Finding[] {
  const findings: Finding[] = []
  if (names > limits.names) {
    const advice =
      'stop exporting a name that users never have to write, or export it from src/internal.ts if only our own packages need it'
    findings.push(fault('packages', `export ${names} public names, but the limit is ${limits.names}: ${advice}`))
  }
  if (openOptions > limits.openOptions) {
    const advice = 'turn an option that nobody would set into a constant, or leave it to CopycatReplica and CopycatClient'
    findings.push(
      fault('packages/all', `openCopycat has ${openOptions} options, but the limit is ${limits.openOptions}: ${advice}`),
    )
  }
  return findings
}

/** The figures as one line of the report. */
export function surfaceText({ packages, names, optionFields, openOptions }: Surface): string {
  return (
    `${packages} published packages, ${names} public names (at most ${limits.names}), ${optionFields} option fields, `
    + `${openOptions} options of openCopycat (at most ${limits.openOptions})`
  )
}

/** Asks the compiler what the packages export. It checks no types, which keeps this quick. */
export function measureSurface(workspace: Workspace): Surface {
  const modules = new Map(
    workspace.packages.flatMap(({ folder, manifest }) =>
      entryPoints(manifest.exports ?? {}).map(
        ({ subpath, source }) => [path.posix.join(manifest.name, subpath), path.posix.join('/packages', folder, source)] as const,
      ),
    ),
  )
  const roots = [...modules].filter(([name]) => !/\/internal(\/|$)/.test(name)).map(([, file]) => file)
  const program = programOf(workspace, roots, modules)
  const checker = program.getTypeChecker()
  const names = new Set(
    roots
      .flatMap((file) => checker.getSymbolAtLocation(program.getSourceFile(file)!) ?? [])
      .flatMap((module) => checker.getExportsOfModule(module))
      .map((symbol) => ((symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol))),
  )
  const fieldsOf = (symbol: ts.Symbol): ts.Symbol[] => {
    const type = checker.getDeclaredTypeOfSymbol(symbol)
    return (type.isUnion() ? type.types : [type]).flatMap((variant) => variant.getProperties())
  }
  const optionTypes = [...names].filter(({ name }) => name.endsWith('Options'))
  const openOptions = optionTypes.filter(({ name }) => name === openOptionsType).flatMap(fieldsOf)
  return {
    packages: workspace.packages.length,
    names: names.size,
    optionFields: new Set(optionTypes.flatMap(fieldsOf).map((field) => field.declarations?.[0] ?? field)).size,
    openOptions: new Set(openOptions.map(({ name }) => name)).size,
  }
}

/** A program of the workspace's sources. Of the standard library it has only the part that declares `Omit` and its relatives. */
function programOf(workspace: Workspace, roots: readonly string[], modules: ReadonlyMap<string, string>): ts.Program {
  const library = '/lib.es5.d.ts'
  const texts = new Map<string, string>(
    workspace.packages.flatMap(({ sources }) => sources.map((file) => [`/${file.path}`, file.text])),
  )
  texts.set(library, readFileSync(path.join(path.dirname(ts.getDefaultLibFilePath({})), library), 'utf8'))
  const options: ts.CompilerOptions = { noLib: true, types: [], strict: true, target: ts.ScriptTarget.Latest }
  const parsing = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
  return ts.createProgram([library, ...roots], options, {
    ...ts.createCompilerHost(options),
    getSourceFile: (file) => (texts.has(file) ? ts.createSourceFile(file, texts.get(file)!, parsing) : undefined),
    resolveModuleNameLiterals: (literals, importer) =>
      literals.map(({ text }) => {
        const file = text.startsWith('.') ? path.posix.join(path.posix.dirname(importer), text) : modules.get(text)
        return { resolvedModule: file === undefined ? undefined : { resolvedFileName: file, extension: ts.Extension.Ts } }
      }),
  })
}
