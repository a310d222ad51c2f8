import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { pack } from '@copycat-tooling/release'
import { startCluster } from './cluster-process.ts'
import { compileClient, compilers, installedPackages, installProject, writeCluster } from './consumer-projects.ts'
import { ConsumerReport } from './consumer-report.ts'
import { ToolConsumers } from './tool-consumers.ts'

const serverOnly = ['raft', 'client-service', 'replicated-state', 'storage', 'consensus', 'replica', 'transport-local']
const clientTimeout = 120_000

/**
 * Installs the packed packages in empty projects, as users do, and uses them with the runtimes and tools of users.
 * @param chosen tries only consumers with this text in their name.
 */
async function main(chosen: string): Promise<void> {
  const root = path.resolve(import.meta.dirname, '../../..')
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-consumers-'))
  const report = new ConsumerReport(chosen, (line) => console.log(line))
  try {
    const tarballs = pack(root, directory)
    await report.try('a client', () => runClients(directory, tarballs))
    await new ToolConsumers(path.join(directory, 'tools'), report).run(tarballs)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }

  process.exitCode = report.end() ? 0 : 1
}

/** A project that has only a client talks to a cluster of another project. */
async function runClients(directory: string, tarballs: ReadonlyMap<string, string>): Promise<void> {
  const client = path.join(directory, 'client')
  installProject(client, ['core', 'transport-tcp', 'resources-collections'], tarballs, compilers)
  const installed = installedPackages(client)
  const tooMuch = serverOnly.filter((folder) => installed.includes(folder))
  if (tooMuch.length > 0) throw new Error(`a client installs ${tooMuch.join(', ')}`)
  compileClient(client)

  const server = path.join(directory, 'server')
  installProject(server, ['replica', 'storage', 'transport-tcp', 'resources-collections'], tarballs)
  const cluster = await startCluster(writeCluster(server), server)
  try {
    runClient(client, cluster.members[0]!)
  } finally {
    await cluster.close()
  }
}

/** Runs what both module settings compiled. */
function runClient(directory: string, member: string): void {
  for (const compiled of ['dist-nodenext', 'dist-bundler']) {
    // The second run uses a key of its own, because `getAndSet` returns the previous value.
    const output = execFileSync(process.execPath, [`${compiled}/client.js`, member, compiled], {
      cwd: directory,
      timeout: clientTimeout,
      stdio: ['ignore', 'pipe', 'inherit'],
    }).toString()
    if (!output.includes('ended')) throw new Error(`the client said: ${output}`)
  }
}

await main(process.argv[2] ?? '')
