import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { startCluster } from './cluster-process.ts'
import { compilers } from './consumer-projects.ts'
import { exampleOf, type SelectiveInstall } from './selective-installs.ts'

/** A replica for the examples of clients. It prints its addresses for TCP and WebSocket, and stops when its input is closed. */
const replicaProgram = `
import { CopycatReplica, Storage } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { WebSocketTransport } from '@copycat/transport-ws'

const [transport, webSockets, host] = [new TcpTransport(), new WebSocketTransport(), '127.0.0.1']
const probe = await transport.listen({ host, port: 0 }, () => {})
const { port } = probe.address
await probe.close()
const storage = new Storage({ level: 'MEMORY' })
const members = [{ id: 1, host, port }]
const replica = await CopycatReplica.open({ memberId: 1, members, transport, storage, resources: [DistributedMap] })
const { address } = await webSockets.listen({ host, port: 0 }, (connection) => replica.server.accept(connection))
console.log('ready ' + [port, address.port].map((each) => host + ':' + each).join(','))
process.stdin.resume().on('end', () => replica.close().then(() => Promise.all([transport.close(), webSockets.close()])))
`

const untypedLibraries = ['express', 'express-session']

const compilerOptions = {
  module: 'nodenext',
  target: 'esnext',
  lib: ['esnext', 'dom'],
  types: ['node'],
  strict: true,
}

/** Tries selective installs with pnpm, which unlike npm lets a program import only the packages that it has installed itself. */
export class PnpmProjects {
  private readonly root: string
  private readonly directory: string
  private readonly registry: string
  private count = 0

  /**
   * @param directory gets a folder for each project.
   * @param registry the URL of the registry that has our packages.
   */
  constructor(root: string, directory: string, registry: string) {
    this.root = root
    this.directory = directory
    this.registry = registry
  }

  /**
   * Installs the packages in an empty project, compiles the example there if it is TypeScript, and runs it.
   * @throws when it does not print what its comments say.
   */
  async run({ packages, libraries = [], readme, containing, needsCluster = false }: SelectiveInstall): Promise<void> {
    const { language, code } = exampleOf(readFileSync(path.join(this.root, 'packages', readme, 'README.md'), 'utf8'), containing)
    const types = libraries.filter((name) => untypedLibraries.includes(name)).map((name) => `@types/${name}`)
    const tools = Object.entries(compilers).map(([name, version]) => `${name}@${version}`)
    const project = this.install(packages, [...libraries, ...types, ...tools])
    if (!needsCluster) return runExample(project, language, code)

    const server = this.install(['replica', 'transport-tcp', 'transport-ws', 'resources-collections'], [])
    writeFileSync(path.join(server, 'replica.js'), replicaProgram)
    const cluster = await startCluster('replica.js', server)
    try {
      const [tcp, webSocket] = cluster.members.map((address) => address.split(':')[1]!)
      runExample(
        project,
        language,
        code.replace(/\b500[12]\b/g, (port) => (port === '5001' ? tcp! : webSocket!)),
      )
    } finally {
      await cluster.close()
    }
  }

  /** @returns the folder of the new project. */
  private install(packages: readonly string[], others: readonly string[]): string {
    const project = path.join(this.directory, `project-${++this.count}`)
    mkdirSync(project, { recursive: true })
    writeJson(project, 'package.json', { private: true, type: 'module' })
    writeFileSync(path.join(project, '.npmrc'), `@copycat:registry=${this.registry}\n`)

    // Without hoisting, our packages cannot import what they forgot to declare either.
    writeFileSync(path.join(project, 'pnpm-workspace.yaml'), 'hoist: false\n')
    execFileSync(
      'pnpm',
      [
        'add',
        ...packages.map((folder) => `@copycat/${folder}`),
        ...others,
        '--prefer-offline',
        '--ignore-scripts',
        '--loglevel=error',
      ],
      {
        cwd: project,
        stdio: ['ignore', 'inherit', 'inherit'],
      },
    )

    return project
  }
}

function runExample(project: string, language: string, code: string): void {
  // pnpm sets NODE_PATH for scripts, through which `require` would find the packages of this repository.
  const env = { ...process.env, NODE_PATH: undefined, XDG_DATA_HOME: `${project}-data` }
  const options = { cwd: project, timeout: 120_000, env, encoding: 'utf8' } as const
  const node = (...args: string[]): string =>
    execFileSync(process.execPath, args, {
      ...options,
      stdio: ['ignore', args.includes('example.js') ? 'pipe' : 'inherit', 'inherit'],
    })

  writeFileSync(path.join(project, `example.${language}`), code)
  if (language === 'ts') {
    writeJson(project, 'tsconfig.json', { compilerOptions, files: ['example.ts'] })
    node('node_modules/typescript/bin/tsc')
  }

  // Not every project installs our command, so this is the other way to make a development cluster.
  if (code.includes('openCopycat(')) {
    const { stderr } = spawnSync(process.execPath, ['example.js'], options)
    const folder = /create the folder (.+?), or move/.exec(stderr)?.[1]
    if (folder !== undefined) mkdirSync(folder, { recursive: true })
  }

  const output = node('example.js')

  // A remark in parentheses may follow the promised output.
  for (const [, promised] of code.matchAll(/console\.log\(.*\) \/\/ (.+?)(?: \(.*\))?$/gm))
    if (!output.includes(promised!)) throw new Error(`the example printed ${output}, but its README promises ${promised}`)
}

function writeJson(project: string, file: string, value: object): void {
  writeFileSync(path.join(project, file), JSON.stringify(value, undefined, 2))
}
