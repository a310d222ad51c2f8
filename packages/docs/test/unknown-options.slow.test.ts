import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { inspect } from 'node:util'
import { TcpTransport } from '@copycat/transport-tcp'
import { WebSocketTransport } from '@copycat/transport-ws'
import ts from 'typescript'
import { expect, it } from 'vitest'

// The table comes from the packages' exports, so a new constructor or factory is tested without being listed here.

/** These take options that another call has already checked, and pick the ones that they need. */
const exempt = new Set([
  'AuditLog',
  'ClientRequests',
  'ClientService',
  'RaftCore',
  'ReplicatedState',
  'RaftSession',
  'ResourceContext',
  'ValueDecoder',
  'CopycatReplicaBuilder',
  'StreamDialer',
  'definedOptions',
  'withTuning',
  'withoutTemporal',
  'checkOptions',
  'checkListening',
  'limitsOf',
  'retentionOf',
  'updateRetentionOf',
])

type Callable = (...values: unknown[]) => unknown

interface Row {
  readonly title: string
  readonly file: string
  readonly name: string
  /** `constructor`, the name of a static method, or undefined for a function. */
  readonly member: string | undefined
  /** The index of the parameter that takes the options. */
  readonly position: number
}

interface Manifest {
  readonly private?: boolean
  readonly exports?: Record<string, Record<string, string>>
}

function publicEntryPoints(): string[] {
  const root = path.resolve(import.meta.dirname, '../..')
  const folders = readdirSync(root).map((name) => path.join(root, name))
  return folders
    .filter((folder) => ts.sys.fileExists(path.join(folder, 'package.json')))
    .flatMap((folder) => {
      const manifest = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')) as Manifest
      return Object.entries(manifest.private === true ? {} : (manifest.exports ?? {}))
        .filter(([subpath, target]) => !subpath.includes('internal') && target['default'] !== undefined)
        .map(([, target]) => path.join(folder, target['@copycat/source']!))
    })
}

function signaturesOf(node: ts.Node): [member: string | undefined, ts.SignatureDeclaration][] {
  if (ts.isFunctionDeclaration(node)) return [[undefined, node]]
  if (!ts.isClassDeclaration(node)) return []
  return node.members.flatMap((member): [string, ts.SignatureDeclaration][] => {
    const flags = ts.getCombinedModifierFlags(member)
    if ((flags & ts.ModifierFlags.Private) !== 0) return []
    if (ts.isConstructorDeclaration(member)) return [['constructor', member]]

    return ts.isMethodDeclaration(member) && (flags & ts.ModifierFlags.Static) !== 0 ? [[member.name.getText(), member]] : []
  })
}

function takesOptions({ name, type }: ts.ParameterDeclaration): boolean {
  return (
    /^(options|flags|faults|definition)$/.test(name.getText()) || /^(\w*Options\b|Partial<ValueCodec)/.test(type?.getText() ?? '')
  )
}

function findRows(): Row[] {
  const files = publicEntryPoints()
  const program = ts.createProgram(files, {
    noLib: true,
    types: [],
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@copycat/source'],
  })

  const checker = program.getTypeChecker()
  const rows = new Map<ts.Node, Row>()
  for (const file of files) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)
    for (const symbol of module === undefined ? [] : checker.getExportsOfModule(module)) {
      const { name } = symbol

      // An error's options describe a failure, which a second error would hide.
      if (name.endsWith('Error') || exempt.has(name)) continue
      if (symbol.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration) === true) continue

      const { declarations = [] } = (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol)
      for (const [member, signature] of declarations.flatMap(signaturesOf)) {
        const position = signature.parameters.map(takesOptions).lastIndexOf(true)
        if (position >= 0)
          rows.set(signature, { title: member === undefined ? name : `${name}.${member}`, file, name, member, position })
      }
    }
  }

  return [...rows.values()]
}

async function call({ file, name, member, position }: Row, options: object): Promise<unknown> {
  const exported = ((await import(file)) as Record<string, Callable & Record<string, Callable>>)[name]!
  const values = [...Array.from({ length: position }, () => ({})), options]
  if (member === 'constructor') return Reflect.construct(exported, values) as unknown

  return member === undefined ? exported(...values) : exported[member]!(...values)
}

const table = findRows()

it('finds constructors, static factories and functions', () => {
  expect(table.map(({ title }) => title)).toEqual(
    expect.arrayContaining(['TcpTransport.constructor', 'TestCluster.open', 'openCopycat']),
  )
})

it.each(table)('$title rejects an unknown option, without revealing its value', async (row) => {
  const error = await call(row, { password: 'hunter2' }).catch((reason: unknown) => reason)

  expect(error).toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'password' })
  expect(inspect(error)).not.toContain('hunter2')
})

it.each([
  ['secret', { secret: 'sixteen bytes or more' }],
  ['ssl', { ssl: {} }],
  ['tls', { tls: true }],
  ['tls.rejectUnauthorized', { tls: { rejectUnauthorized: true } }],
])('network transports reject a mistaken %s instead of running unprotected', (option, options) => {
  for (const Transport of [TcpTransport, WebSocketTransport])
    expect(() => new Transport(options as never)).toThrow(expect.objectContaining({ option }))
})
