import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { publishedFolders } from '@copycat-tooling/release'
import { execa } from 'execa'
import { startCluster } from './cluster-process.ts'
import { ConsumerReport } from './consumer-report.ts'
import { PnpmProjects } from './pnpm-projects.ts'
import { hasExample, readmeInstall, selectiveInstalls } from './selective-installs.ts'

// Publishes the built packages to a temporary registry on this machine, and tries the documented installs from there.
// An argument selects the installs that have this text in their name.

const root = path.resolve(import.meta.dirname, '../../..')
const scratch = mkdtempSync(path.join(tmpdir(), 'copycat-rehearsal-'))
const directory = path.join(scratch, 'registry')
const report = new ConsumerReport(process.argv[2] ?? '', (line) => console.log(line))

/** As on GitHub, where this variable adds the repository's links to each manifest. */
const repository = { GITHUB_REPOSITORY: process.env['GITHUB_REPOSITORY'] ?? 'example/copycat' }

/** It has no uplink, so nothing that is published to it leaves this machine. */
const registryProgram = `
require('verdaccio').runServer({
  self_path: __dirname,
  storage: __dirname + '/storage',
  packages: { '@copycat/*': { access: '$all', publish: '$all' } },
  log: { type: 'stdout', level: 'fatal' },
}).then((server) => server.listen(0, '127.0.0.1', () => console.log('ready 127.0.0.1:' + server.address().port)))
process.stdin.resume().on('end', () => process.exit())
`

async function publish(address: string): Promise<void> {
  const url = `http://${address}/`
  const npmrc = path.join(directory, 'npmrc')

  // This file replaces the user's own, so no real token is within reach.
  writeFileSync(npmrc, `registry=${url}\n@copycat:registry=${url}\n//${address}/:_authToken=rehearsal\n`)

  const env = { PATH: process.env['PATH']!, HOME: directory, npm_config_userconfig: npmrc, npm_config_registry: url }
  const run = execa({ cwd: root, env: { ...env, ...repository }, extendEnv: false, preferLocal: true })
  const { stdout } = await run`pnpm config get @copycat:registry`
  if (stdout !== url) throw new Error(`pnpm would publish to ${stdout} instead of ${url}`)

  await run({ stdio: 'inherit' })`pnpm --recursive publish --no-git-checks`
}

try {
  // Installed here, so that not every clone has to download it.
  await execa`npm install --prefix ${directory} --ignore-scripts --no-audit --prefer-offline verdaccio@6.10.4`
  writeFileSync(path.join(directory, 'registry.cjs'), registryProgram)

  const registry = await startCluster('registry.cjs', directory)
  try {
    await publish(registry.members[0]!)
    const projects = new PnpmProjects(root, scratch, `http://${registry.members[0]}/`)
    for (const folder of publishedFolders(root)) {
      const readme = readFileSync(path.join(root, 'packages', folder, 'README.md'), 'utf8')
      if (hasExample(readme)) await report.try(`the README of ${folder}`, () => projects.run(readmeInstall(folder, readme)))
    }
    for (const install of selectiveInstalls) await report.try(`a program that ${install.row}`, () => projects.run(install))
  } finally {
    await registry.close()
  }
} finally {
  rmSync(scratch, { recursive: true, force: true })
}
process.exitCode = report.end() ? 0 : 1
