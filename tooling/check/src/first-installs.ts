import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { versionOf } from '@copycat-tooling/release'
import { installInto } from '@copycat-tooling/release/project'
import { execa } from 'execa'
import { ConsumerReport } from './consumer-report.ts'

// Installs Copycat into empty folders in each way that needs no registry, and runs the README's job queue and the command there.
// The Git URL gives the last commit, and the tarballs what has been built. An argument selects the installs with this text in
// their name.

const root = path.resolve(import.meta.dirname, '../../..')
const scratch = mkdtempSync(path.join(tmpdir(), 'copycat-installs-'))
const report = new ConsumerReport(process.argv[2] ?? '', (line) => console.log(line))
const readme = readFileSync(path.join(root, 'README.md'), 'utf8')

/** pnpm tells its children how to behave in this workspace, which a user's shell doesn't. */
const userEnv = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(pnpm_|npm_(?!config_))/i.test(name)))
const run = execa({ env: userEnv, extendEnv: false, timeout: 600_000 })

/** After an install from Git, the other packages are subpaths, and the metrics use the application's library. */
const subpathsProgram = `
  import { DistributedMap } from '@copycat/all'
  import { collectMetrics } from '@copycat/all/metrics'
  import { TestCluster } from '@copycat/all/testing'
  import { register } from '@prometheus-io/client'

  collectMetrics()
  await using cluster = await TestCluster.open({ resources: [DistributedMap] })
  if (register.getMetricsAsArray().length === 0) throw new Error('the metrics went to another register')`

function emptyProject(): string {
  const project = mkdtempSync(path.join(scratch, 'shop-'))
  writeFileSync(path.join(project, 'package.json'), '{ "private": true }')
  return project
}

async function tryQuickStart(project: string): Promise<void> {
  const { stdout: version } = await run({ cwd: project })`npx --no copycat -- --version`
  if (!version.includes(versionOf(root))) throw new Error(`the command printed ${version}`)

  writeFileSync(path.join(project, 'mails.mjs'), /### A job queue[^]*?```js\n([^]*?)```/.exec(readme)![1]!)
  const env = { XDG_DATA_HOME: path.join(scratch, 'data') }
  await run({ cwd: project, env })`npx --no copycat dev`

  const program = run({ cwd: project, env, timeout: 30_000, reject: false })`node mails.mjs`
  for await (const line of program) if (line.includes('the newsletter')) program.kill()

  const { stdout, stderr } = await program
  if (!stdout.includes('the newsletter') || /Warning/.test(stderr)) throw new Error(`the job queue printed ${stdout}\n${stderr}`)
}

/** @param npm the command that runs npm. */
async function installFromGit(...npm: string[]): Promise<void> {
  const [, flag] = /npm install (\S+) @copycat\/all@git\+/.exec(readme)!
  const project = emptyProject()

  await run({ cwd: project })`${npm} install --no-audit ${flag!} @copycat/all@git+${pathToFileURL(root).href}`
  await tryQuickStart(project)

  writeFileSync(path.join(project, 'subpaths.mjs'), subpathsProgram)
  await run({ cwd: project })`node subpaths.mjs`
}

async function installFromTarballs(manager: 'npm' | 'pnpm'): Promise<void> {
  const source = path.join(scratch, `vendor-for-${manager}`)
  mkdirSync(source)
  await installInto(root, source, ['all', 'cli'])

  const files = readdirSync(path.join(source, 'vendor'), { recursive: true, encoding: 'utf8' })
  const tarballs = files.filter((file) => file.endsWith('.tgz')).map((file) => path.join(source, 'vendor', file))
  const project = emptyProject()

  await run({ cwd: project })`${manager} add ${tarballs}`
  await tryQuickStart(project)
}

try {
  await report.try('a Git URL, with npm', () => installFromGit('npm'))
  await report.try('a Git URL, with the latest npm', () => installFromGit('npx', '--yes', 'npm@latest'))
  await report.try('tarballs, with npm', () => installFromTarballs('npm'))
  await report.try('tarballs, with pnpm', () => installFromTarballs('pnpm'))
} finally {
  rmSync(scratch, { recursive: true, force: true })
}
process.exitCode = report.end() ? 0 : 1
