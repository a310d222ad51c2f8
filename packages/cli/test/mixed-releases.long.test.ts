import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { allResources, CopycatReplica, DistributedJobQueue, Storage, TcpTransport } from '@copycat/all'
import { findPreviousRelease, installRelease } from '@copycat/all/test/previous-release'
import { serveConsole } from '@copycat/console'
import { silentLogger } from '@copycat/utils'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

const newPath = temporaryFiles()
const release = findPreviousRelease()
const token = 'a-token-that-nobody-guesses'
const patiently = { timeout: 60_000 }
const hour = 3_600_000

const memberProgram = `
  import { allResources, CopycatReplica, Storage, TcpTransport } from '@copycat/all'
  const options = JSON.parse(process.argv[1])
  const storage = new Storage({ level: 'MEMORY' })
  await CopycatReplica.open({ ...options, transport: new TcpTransport(), storage, resources: allResources })`

function startMember(project: string, options: object): void {
  const args = ['--input-type=module', '--eval', memberProgram, JSON.stringify(options)]
  const child = spawn(process.execPath, args, { cwd: project, stdio: 'ignore' })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await exited
  })
}

it(`the console and the command tell the truth while two of three members run ${release}`, { timeout: 900_000 }, async () => {
  const directory = newPath()
  mkdirSync(directory)
  const project = await installRelease(release, directory)

  const ports = await freePorts(3)
  const members = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  for (const memberId of [1, 2]) startMember(project, { memberId, members, bootstrap: 'all' })
  await using replica = await CopycatReplica.open({
    memberId: 3,
    members,
    bootstrap: 'all',
    transport: new TcpTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: allResources,
    logger: silentLogger,
  })

  const mails = await replica.create('/mails', DistributedJobQueue<string>)
  const worker = await mails.work(() => Promise.reject(new Error('refused')))
  await mails.add('retries', { group: 'acme', backoff: { delay: hour } })
  await mails.add('later', { group: 'acme', delay: hour })
  await expect.poll(() => mails.counts(), patiently).toMatchObject({ retrying: 1 })
  await worker.close()

  await using transport = new TcpTransport({ logger: silentLogger })
  await using served = await serveConsole({ members, transport, token, manageJobs: true })
  const ask = async (request: string, method: string = 'GET'): Promise<string> => {
    const response = await fetch(served.url + request, { method, headers: { 'x-copycat-token': token } })
    return response.text()
  }

  await expect.poll(() => ask('state'), patiently).toContain('"canWrite":true')
  expect(await ask('resources')).toContain('/mails')
  expect(await ask('jobs?path=/mails&action=pause&group=acme%20', 'POST')).toContain("Did you mean 'acme'?")
  expect(await ask('jobs?path=/mails&action=pause&group=acme', 'POST')).toContain('The group acme was paused.')

  const bulk = 'path=/mails&action=promoteAll&state=retrying'
  const { count, extent } = JSON.parse(await ask(`preview?${bulk}`)) as { count: number; extent: Record<string, string> }
  const message = await ask(`jobs?${bulk}&count=${count}&${new URLSearchParams(extent).toString()}`, 'POST')
  expect(message).toContain("Promoted 1 job. No job of the paused group 'acme' starts.")
  expect(await mails.groups()).toMatchObject({ groups: [{ name: 'acme', isPaused: true, waiting: 1, delayed: 1 }] })

  const terminal = new FakeTerminal({ COPYCAT_MEMBERS: `127.0.0.1:${ports[0]}` })
  expect(await runCli(['resources', 'list'], terminal)).toBe(ExitCode.done)
  expect(await runCli(['jobs', 'promote', '/mails', '--all'], terminal)).toBe(ExitCode.done)
  expect(terminal.errors).toContain("No job of the paused group 'acme' starts.")

  // What needs revision 3 says so, and doesn't answer that there is nothing.
  if (release !== '0.12.0') return
  expect(await ask('groups?path=/mails&only=paused')).toContain('This works once all members are upgraded')
  expect(await ask('jobs?path=/mails&state=waiting&search=x')).toContain('"skipsAttempts":true')
  expect(await runCli(['jobs', 'groups', '/mails', '--only', 'paused'], terminal)).toBe(ExitCode.failed)
})
