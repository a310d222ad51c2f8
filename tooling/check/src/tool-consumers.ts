import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { browserProgram, everyFeature, jestTest, mainProgram, nestProgram } from './consumer-programs.ts'
import { compilers, installProject } from './consumer-projects.ts'
import { type ConsumerReport, Skipped } from './consumer-report.ts'
import { dialingProgram, relayProgram } from './copied-certificate.ts'

const success = 'everything works'
const runTimeout = 120_000

/** Tools that users build and test with, in the versions that were tried. */
const tools: Readonly<Record<string, string>> = {
  ...compilers,
  '@nestjs/common': '12.8.0',
  '@nestjs/core': '12.8.0',
  esbuild: '0.28.2',
  jest: '30.5.2',
  'reflect-metadata': '0.2.2',
  rxjs: '7.8.2',
  vite: '8.4.6',
}

/** Runtimes whose binaries npm cannot install everywhere. */
const runtimes: Readonly<Record<string, string>> = { bun: '1.5.0', deno: '2.9.6' }

interface Setting {
  readonly format: 'commonjs' | 'module'
  readonly options: object
}

/** How TypeScript finds modules and types. */
const settings: Readonly<Record<string, Setting>> = {
  commonjs: { format: 'commonjs', options: { module: 'commonjs', moduleResolution: 'bundler' } },
  'node16, CommonJS': { format: 'commonjs', options: { module: 'node16' } },
  'node16, ES modules': { format: 'module', options: { module: 'node16' } },
  'nodenext, CommonJS': { format: 'commonjs', options: { module: 'nodenext' } },
  'nodenext, ES modules': { format: 'module', options: { module: 'nodenext' } },
  bundler: { format: 'module', options: { module: 'esnext', moduleResolution: 'bundler' } },
}

/** One project with all packages and tools, in which each consumer has a folder. */
export class ToolConsumers {
  private readonly directory: string
  private readonly report: ConsumerReport

  constructor(directory: string, report: ConsumerReport) {
    this.directory = directory
    this.report = report
  }

  async run(tarballs: ReadonlyMap<string, string>): Promise<void> {
    const packages = ['all', 'client', 'core', 'resources-coordination', 'testing', 'transport-ws']
    installProject(this.directory, packages, tarballs, tools)
    await this.report.try('import and require load one copy', () => this.loadTwice())
    for (const [name, setting] of Object.entries(settings))
      await this.report.try(`TypeScript, ${name}`, () => this.expectSuccess(process.execPath, [this.compile(name, setting)]))
    await this.report.try('Jest', () => this.runJest())

    await this.report.try('NestJS', () => this.runNest())
    for (const format of ['esm', 'cjs'])
      await this.report.try(`esbuild, ${format}`, () => this.expectSuccess(process.execPath, [this.bundle(format)]))

    await this.report.try('esbuild, without node_modules', () => this.runBundleAlone())
    await this.report.try('Vite, server', () => this.runViteServer())
    await this.report.try('Vite, browser', () => this.runViteBrowser())

    await this.report.try('a copied certificate', () => this.relayCopiedCertificate(process.execPath, []))
    await this.report.try('Bun', () => this.runRuntime('bun', ['run']))
    await this.report.try('Deno', () => this.runRuntime('deno', ['run', '--allow-all', '--node-modules-dir=manual']))
  }

  /** A class that is loaded twice would have two identities. */
  private loadTwice(): void {
    const file = this.write('one-copy.cjs', [
      "import('@copycat/all').then(({ DistributedMap }) => {",
      `  console.log(DistributedMap === require('@copycat/all').DistributedMap ? '${success}' : 'there are two copies')`,
      '})',
    ])
    this.expectSuccess(process.execPath, [file])
  }

  /** Compiles the program that uses every feature. @returns what to run. */
  private compile(name: string, { format, options }: Setting): string {
    const folder = name.replace(/\W+/g, '-')
    this.writeSources(folder, format)
    this.compileWith(folder, options)
    return path.join(this.directory, folder, 'dist/main.js')
  }

  private writeSources(folder: string, format: Setting['format']): void {
    this.write(`${folder}/package.json`, [JSON.stringify({ type: format })])
    this.write(`${folder}/src/every-feature.ts`, [everyFeature])
    this.write(`${folder}/src/main.ts`, [mainProgram])
  }

  private compileWith(folder: string, options: object): void {
    const compilerOptions = {
      target: 'esnext',
      lib: ['esnext', 'dom'],
      types: ['node'],
      strict: true,
      skipLibCheck: false,
      rootDir: 'src',
      outDir: 'dist',
      ...options,
    }
    const file = this.write(`${folder}/tsconfig.json`, [JSON.stringify({ compilerOptions, include: ['src'] })])
    this.command(process.execPath, [this.tool('typescript/bin/tsc'), '-p', file])
  }

  private runJest(): void {
    this.compile('jest', settings['commonjs']!)
    this.write('jest/copycat.test.js', [jestTest])

    const cwd = path.join(this.directory, 'jest')
    const recipe = 'reserve.test.cjs'
    cpSync(path.join(import.meta.dirname, '../../../packages/examples/recipes/jest', recipe), path.join(cwd, recipe))
    this.command(process.execPath, [this.tool('jest/bin/jest.js')], { cwd })
  }

  private runNest(): void {
    this.write('nest/package.json', ['{ "type": "module" }'])
    this.write('nest/src/main.ts', [nestProgram])

    // The declarations of Nest itself do not pass a check of libraries.
    const decorators = { experimentalDecorators: true, emitDecoratorMetadata: true, skipLibCheck: true }
    this.compileWith('nest', { ...settings['nodenext, ES modules']!.options, ...decorators })
    this.expectSuccess(process.execPath, [path.join(this.directory, 'nest/dist/main.js')])
  }

  /** @param entries more entry points, as esbuild names them. @returns the bundle of the program that uses every feature. */
  private bundle(format: string, entries: readonly string[] = []): string {
    const folder = `esbuild-${format}${entries.length > 0 ? '-alone' : ''}`
    const type = format === 'esm' ? 'module' : 'commonjs'
    this.writeSources(folder, type)
    this.write(`${folder}/dist/package.json`, [JSON.stringify({ type })])

    const dist = path.join(this.directory, folder, 'dist')
    const main = path.join(this.directory, folder, 'src/main.ts')
    const options = ['--bundle', '--platform=node', '--log-level=error', `--format=${format}`, `--outdir=${dist}`]
    this.command(this.tool('.bin/esbuild'), [`main=${main}`, ...entries, ...options])
    return path.join(dist, 'main.js')
  }

  /** Copies a bundle with its threads to a place without packages. */
  private runBundleAlone(): void {
    const entries = ['replica-thread=@copycat/all/replica-thread']
    const alone = `${this.directory}-alone`
    cpSync(path.dirname(this.bundle('cjs', entries)), alone, { recursive: true })
    this.expectSuccess(process.execPath, [path.join(alone, 'main.js')], { cwd: alone })
  }

  private runViteServer(): void {
    this.writeSources('vite-server', 'module')
    this.buildWithVite('vite-server', { ssr: { noExternal: true }, build: { ssr: 'src/main.ts' } })
    this.expectSuccess(process.execPath, [path.join(this.directory, 'vite-server/dist/main.js')])
  }

  /** The bundle has no module of Node.js, and can be loaded. */
  private runViteBrowser(): void {
    this.write('vite-browser/package.json', ['{ "type": "module" }'])
    this.write('vite-browser/main.js', [browserProgram])
    this.buildWithVite('vite-browser', { build: { lib: { entry: 'main.js', formats: ['es'], fileName: 'main' } } })

    const dist = path.join(this.directory, 'vite-browser/dist')
    const [file] = readdirSync(dist)
    const text = readFileSync(path.join(dist, file!), 'utf8')
    const found = /browser-external|from ?["']node:/.exec(text)
    if (found !== null) throw new Error(`the bundle contains ${found[0]}`)

    this.expectSuccess(process.execPath, [path.join(dist, file!)])
  }

  private buildWithVite(folder: string, config: object): void {
    this.write(`${folder}/vite.config.js`, [`export default ${JSON.stringify(config)}`])
    const cwd = path.join(this.directory, folder)
    this.command(process.execPath, [this.tool('vite/bin/vite.js'), 'build', '--logLevel', 'warn'], { cwd })
  }

  /** Runs the ES modules that TypeScript has compiled. */
  private runRuntime(name: string, args: readonly string[]): void {
    const project = path.join(this.directory, 'runtimes', name)
    this.write(`runtimes/${name}/package.json`, ['{ "private": true }'])

    const install = ['install', '--no-audit', '--no-fund', '--loglevel=error', `${name}@${runtimes[name]!}`]
    const binary = path.join(project, 'node_modules/.bin', name)
    const isInstalled =
      spawnSync('npm', install, { cwd: project, stdio: 'ignore' }).status === 0
      && spawnSync(binary, ['--version'], { cwd: project, stdio: 'ignore' }).status === 0
    if (!isInstalled) throw new Skipped('npm cannot install it here')

    this.expectSuccess(binary, [...args, this.compile(name, settings['nodenext, ES modules']!)])
    this.relayCopiedCertificate(binary, args)
  }

  /** A secret protects a connection only if the runtime's TLS refuses this relay. */
  private relayCopiedCertificate(runtime: string, args: readonly string[]): void {
    const relay = this.write('relay.mjs', [relayProgram])
    const dialing = this.write('dialing.mjs', [dialingProgram])
    this.expectSuccess(process.execPath, [relay, runtime, ...args, dialing])
  }

  private tool(file: string): string {
    return path.join(this.directory, 'node_modules', file)
  }

  private write(file: string, lines: readonly string[]): string {
    const place = path.join(this.directory, file)
    mkdirSync(path.dirname(place), { recursive: true })
    writeFileSync(place, `${lines.join('\n')}\n`)
    return place
  }

  private expectSuccess(command: string, args: readonly string[], options: object = {}): void {
    const output = this.command(command, args, options)
    if (!output.includes(success)) throw new Error(`it printed: ${output}`)
  }

  /** @returns what the command printed. @throws with all of it when the command fails. */
  private command(command: string, args: readonly string[], options: object = {}): string {
    const settled = { cwd: this.directory, timeout: runTimeout, encoding: 'utf8', ...options } as const
    const { status, stdout, stderr, error } = spawnSync(command, args, settled)
    if (error !== undefined || status !== 0) throw new Error(`${error?.message ?? `exit code ${status}`}\n${stdout}${stderr}`)

    return stdout + stderr
  }
}
