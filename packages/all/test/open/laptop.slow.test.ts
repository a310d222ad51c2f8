import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Program } from './processes.ts'
import { useProjects } from './project.ts'

const newProject = useProjects()
const timeout = 120_000

describe('on a laptop', { timeout }, () => {
  it('tests do not reach the development server', async () => {
    const project = newProject()
    const server = await project.open()
    await server.ask('work')

    await promisify(execFile)(process.execPath, ['--test', 'mails.node-test.mjs'], { cwd: project.folder, env: {} })

    expect(server.stdout).toBe('ready\n')
  })

  it('a copy of a running project never reaches the original, and runs beside it', async () => {
    const original = newProject()
    const copy = newProject()
    const first = await original.open()
    await first.ask('put', 'who', 'original')
    const filter = (path: string): boolean => !/lock\.\w+$/.test(path)
    cpSync(original.dataDir, copy.dataDir, { recursive: true, filter })

    const script = copy.start({}, { role: 'client' })
    expect(await script.ended).toBe(1)
    expect(script.stderr).toMatch(/no process is running the local cluster in .*Start your application/)

    const patient = copy.start({}, { role: 'client', waitForCluster: false })
    await patient.prints(/^ready$/m)

    const written = patient.ask('put', 'who', 'copy')
    const second = await copy.open()
    await written
    expect(await first.ask('get', 'who')).toBe('original')
    expect(await second.ask('get', 'who')).toBe('copy')
  })

  it('a client follows the member to a new port when another program has taken the old one', async () => {
    const project = newProject()
    const first = await project.open()
    const script = await project.open({}, { role: 'client' })
    const port = await first.ask<number>('port')

    await first.kill('SIGKILL')
    const stranger = createServer((connection) => connection.destroy()).listen(port, '127.0.0.1')
    onTestFinished(() => void stranger.close())
    await once(stranger, 'listening')

    const second = await project.open()
    await script.ask('put', 'a', 1)

    expect(await script.ask('port')).toBe(await second.ask('port'))
  })

  it("a script in a subfolder joins the project's cluster, and says which process runs its handlers", async () => {
    const project = newProject()
    const subfolder = join(project.folder, 'scripts')
    mkdirSync(subfolder)
    writeFileSync(join(project.folder, 'package.json'), '{}')
    const server = await project.open({}, { hasTickets: true })

    const script = new Program(subfolder, '../remote.mjs', { ...project.home, OPTIONS: '{ "hasTickets": true }' })
    await script.prints(/^ready$/m)

    expect(await server.ask('ticket')).toBe(1)
    expect(await script.ask('ticket')).toBe(2)
    expect(script.stderr).toContain(`handlers run in process ${server.child.pid} (remote.mjs), so edits`)
  })

  it('the applications of a workspace share one cluster, whichever of them runs it', async () => {
    const project = newProject()
    writeFileSync(join(project.folder, 'pnpm-workspace.yaml'), 'packages: [web, worker]')
    const openApplication = async (name: string): Promise<Program> => {
      const folder = join(project.folder, name)
      mkdirSync(folder, { recursive: true })
      writeFileSync(join(folder, 'package.json'), '{}')

      const program = new Program(folder, '../remote.mjs', { ...project.home, OPTIONS: '{ "sessionTimeout": 30000 }' })
      await program.prints(/^ready$/m)
      return program
    }

    const { dataDir } = project
    const web = await openApplication('web')
    const worker = await openApplication('worker')
    await web.ask('put', 'who', 'web')
    expect(await worker.ask('get', 'who')).toBe('web')

    await web.kill('SIGKILL')
    const restarted = await openApplication('web')

    expect(await restarted.ask('get', 'who')).toBe('web')
    expect(existsSync(join(dataDir, 'log'))).toBe(true)
  })

  it('a second container on the same folder fails instead of waiting', { tags: 'linux' }, async () => {
    const project = newProject()
    const server = await project.open()
    project.moveToOtherContainer(server, project.dataDir)

    const second = project.start()

    expect(await second.ended).toBe(1)
    expect(second.stderr).toContain(`process ${server.child.pid} is running the local cluster in ${project.dataDir}`)
    expect(second.stderr).toContain('from another container or machine')
    expect(second.stderr).toContain('run `npx copycat dev .` in its package')
  })
})

describe.each(['SIGUSR2', 'SIGHUP'] as const)('%s, from nodemon or a closed terminal,', { timeout }, (signal) => {
  it.each([
    { how: 'by default', setUp: undefined, end: signal },
    { how: 'with drainOnSignals', setUp: 'drainOnSignals', end: 0 },
  ])('lets the running job finish $how', async ({ setUp, end }) => {
    const project = newProject()
    const program = await project.open({}, { drainTimeout: 60_000 })
    if (setUp !== undefined) await program.ask(setUp)
    await program.ask('holdJobs')
    await program.ask('add', 0)
    await program.ask('work')
    await program.prints(/job began/)

    program.child.kill(signal)
    await expect.poll(() => program.ask('health'), { timeout }).toMatchObject({ problems: [{ message: 'Copycat is draining' }] })

    await program.ask('resumeJobs')
    expect(await program.ended).toEqual(end)
    expect(program.stdout).toBe('ready\njob began\njob ended\n')
    expect(existsSync(join(project.dataDir, 'lock'))).toBe(false)
  })

  it('is left to an application that listens for it', async () => {
    const program = await newProject().open()
    await program.ask('drainOnSignals')
    await program.ask('listen', signal)
    await program.ask('work')

    program.child.kill(signal)
    await program.prints(/own listener/)
    await program.ask('add', 0)
    await program.prints(/job ended/)

    expect(await program.ask('health')).toMatchObject({ isReady: true })
  })
})
