import { fileURLToPath } from 'node:url'
import ts from 'typescript'
import { expect, it } from 'vitest'
import { publicModules } from '../../src/site/reference.ts'
import { compilerOptions } from '../../src/snippets.ts'
import { listedCallbacks } from './listed-callbacks.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

/** The packages that run beside the requests of an application. */
const served = new Set(
  [
    'all',
    'client',
    'core',
    'kit',
    'replica',
    'raft',
    'testing',
    'metrics',
    'console',
    'bullmq',
    'keyv',
    'express-session',
    'socket.io-adapter',
  ]
    .concat(['atomic', 'collections', 'coordination', 'jobs'].map((kind) => `resources-${kind}`))
    .concat(['local', 'tcp', 'ws'].map((kind) => `transport-${kind}`))
    .map((name) => `@copycat/${name}`),
)

const unlisted = [
  // Interfaces and parts whose methods are listed under the class that applications use.
  /^Copycat\.onFailure/,
  /^(ForwardingCopycat|ClusterPorts|ResourceClient|ResourceEvents)\./,
  // Only our own code passes a function to these.
  /^(new (Cluster|CopiedEntry|CopycatReplicaBuilder|LocalMap|LocalSet|SessionLease)\(|ResourceManager\.)/,
  /^TransportServerOptions\.onWrongSecret/,
  /^Serializer\.atRevision/,
  // Only a server opens a member's directory, and it does so before it serves requests.
  /^StorageMember\./,
  // A pure function of a key, which has no use for a context.
  /^CopySource\.rankOf/,
  // Messages of a diagnostics channel, by which tracers set the context themselves.
  /^(JobsAddEvent|JobProcessEvent)\./,
  // Tools that replace the cluster in a test, so no requests of an application run beside them.
  /^(StateMachine(Client|Cluster)|Virtual(Clock|Context)|MalformedOperations|MemoryFileSystemFaults)\./,
  /^DefinedResourceType\.stateMachine\(/,
  // Parts of a state machine, which run where its handlers run.
  /^(Executor\.onDowntime|new IncrementalLoop|new StoredValues|KeyTable\.some|RequestTable\.forEachInOrder)\(/,
  /^NumberMapOptions\./,
  /^ResourceDefinition\./,
]

/** Finds the parameters and options that take a function, and the signals that Copycat hands out. */
class CallbackFinder {
  readonly found = new Set<string>()
  private readonly visited = new Set<ts.Type>()
  private readonly checker: ts.TypeChecker

  constructor(checker: ts.TypeChecker) {
    this.checker = checker
  }

  inExport(exported: ts.Symbol): void {
    const { checker } = this
    const symbol = (exported.flags & ts.SymbolFlags.Alias) !== 0 ? checker.getAliasedSymbol(exported) : exported
    const type = checker.getTypeOfSymbol(symbol)

    for (const signature of type.getCallSignatures()) this.inSignature(symbol.name, signature)
    for (const signature of type.getConstructSignatures())
      if (isVisible(signature.declaration)) this.inSignature(`new ${symbol.name}`, signature)
    this.inMembers(type)
    if ((symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface)) !== 0)
      this.inMembers(checker.getDeclaredTypeOfSymbol(symbol))
  }

  private inMembers(owner: ts.Type): void {
    for (const { name, type } of this.membersOf(owner)) {
      for (const signature of type.getCallSignatures()) this.inSignature(name, signature)
      if (type.symbol?.name === 'AbortSignal' && !name.includes('Options.')) this.found.add(name)
    }
  }

  private inSignature(name: string, { parameters }: ts.Signature): void {
    for (const parameter of parameters) this.inArgument(`${name}(${parameter.name})`, this.checker.getTypeOfSymbol(parameter))
  }

  private inArgument(name: string, type: ts.Type): void {
    for (const variant of type.isUnion() ? type.types : [type]) {
      if (variant.getCallSignatures().length > 0) this.found.add(name)
      if (this.visited.has(variant) || variant.isClass()) continue

      this.visited.add(variant)
      for (const option of this.membersOf(variant).filter(({ isField }) => isField)) this.inArgument(option.name, option.type)
    }
  }

  private membersOf(owner: ts.Type): { name: string; type: ts.Type; isField: boolean }[] {
    return owner.getProperties().flatMap((member) => {
      const [declaration] = member.declarations ?? []
      if (!isVisible(declaration)) return []

      const name = `${ts.getNameOfDeclaration(declaration.parent as ts.Declaration)?.getText()}.${member.name}`
      return {
        name,
        type: this.checker.getTypeOfSymbol(member).getNonNullableType(),
        isField: ts.isPropertySignature(declaration),
      }
    })
  }
}

/** Whether we declare it, and applications can use it. `Resource` is the only class with protected methods that they extend. */
function isVisible(declaration: ts.Declaration | undefined): declaration is ts.Declaration {
  if (declaration === undefined || declaration.getSourceFile().fileName.includes('node_modules')) return false
  if (ts.getNameOfDeclaration(declaration)?.kind === ts.SyntaxKind.PrivateIdentifier) return false

  const flags = ts.getCombinedModifierFlags(declaration)
  if ((flags & ts.ModifierFlags.Protected) !== 0) return (declaration.parent as ts.ClassDeclaration).name?.text === 'Resource'
  return (flags & ts.ModifierFlags.Private) === 0
}

it('the manual lists the async context of every callback and signal of the public API', () => {
  const sources = publicModules(root).flatMap(({ name, source }) => (served.has(name) ? source : []))
  const program = ts.createProgram(sources, compilerOptions(root))
  const checker = program.getTypeChecker()
  const finder = new CallbackFinder(checker)

  for (const source of sources)
    for (const exported of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(source)!)!))
      finder.inExport(exported)

  const found = [...finder.found].filter((name) => !unlisted.some((pattern) => pattern.test(name)))

  // A logger is an object with methods, which the search does not take for callbacks. And a defined resource has no class.
  expect([...found, 'RaftClientOptions.logger', 'DefinedResource.on(listener)'].sort()).toEqual(
    [...listedCallbacks().keys()].sort(),
  )
})
