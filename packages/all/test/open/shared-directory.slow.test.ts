import { once } from 'node:events'
import { createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Program } from './processes.ts'
import { deployed, useProjects } from './project.ts'

const newProject = useProjects()
const timeout = 180_000

async function memberAmong(programs: readonly Program[]): Promise<Program> {
  let roles: string[] = []
  const members = async (): Promise<number> => {
    roles = await Promise.all(programs.map((program) => program.ask<string>('role')))
    return roles.filter((role) => role === 'member').length
  }

  await expect.poll(members, { timeout: 30_000 }).toBe(1)

  return programs[roles.indexOf('member')]!
}

describe('processes that share a directory', { timeout }, () => {
  it('lose no write, session or lock when the member among four is killed five times', async () => {
    const project = newProject()
    const sessions = new Map<Program, number>()
    const begin = async (): Promise<Program> => {
      const program = await project.open()
      sessions.set(program, await program.ask('session'))
      await program.ask('lock', `/lock-${program.child.pid}`)
      await program.ask('startWriting')
      return program
    }

    const writesOf = ({ stdout }: Program): string[] => stdout.match(/(?<=^wrote )\S+(?=\n)/gm) ?? []
    let running: Program[] = await Promise.all([begin(), begin(), begin(), begin()])

    for (let kill = 1; kill <= 5; kill++) {
      const member = await memberAmong(running)
      await member.kill('SIGKILL')
      running = running.filter((program) => program !== member)
      const before = running.map((program) => writesOf(program).length)
      await expect.poll(() => running.every((one, at) => writesOf(one).length > before[at]! + 2), { timeout }).toBe(true)

      running.push(await begin())
    }
    for (const program of running) await program.ask('stopWriting')
    const writes = [...sessions.keys()].flatMap(writesOf)

    expect(writes.length).toBeGreaterThan(45)
    expect(await running[0]!.ask('missing', writes)).toEqual([])
    for (const program of running) {
      expect(await program.ask('session')).toEqual(sessions.get(program))
      expect(await program.ask('isLockLost')).toBe(false)
    }
  })

  it('leave the member to one that has its types, and never to a script', async () => {
    const project = newProject()
    const member = await project.open({}, { hasTickets: true })
    expect(await member.ask('ticket')).toBe(1)

    const [lacking, script] = await Promise.all([project.open(), project.open({}, { role: 'client', hasTickets: true })])
    await member.kill('SIGKILL')
    await lacking.prints(/will not take over the member .*tickets/)

    const next = await project.open({}, { hasTickets: true })
    expect(await Promise.all([next, lacking, script].map((one) => one.ask('role')))).toEqual(['member', 'client', 'client'])
    expect(await script.ask('ticket')).toBe(2)
  })

  it('keep trying to take over while another program has the port', async () => {
    const project = newProject()
    const ports = await freePorts(1)
    const member = await project.open(deployed(ports, 1))
    const standby = await project.open(deployed(ports, 1))
    standby.child.kill('SIGSTOP')
    await member.kill('SIGKILL')

    const stranger = createServer((connection) => connection.destroy()).listen(ports[0], '127.0.0.1')
    onTestFinished(() => void stranger.close())
    await once(stranger, 'listening')

    standby.child.kill('SIGCONT')
    await standby.prints(/cannot take over the member .* yet, and will keep trying.*EADDRINUSE/s)
    stranger.close()
    await standby.ask('put', 'a', 1)
    await memberAmong([standby])
  })

  it('take over while they drain, to record their last job', async () => {
    const project = newProject()
    const member = await project.open()
    const standby = await project.open({}, { drainTimeout: 60_000 })

    for (const [command, argument] of [['holdJobs'], ['add', 0], ['work']] as const) await standby.ask(command, argument)
    await standby.prints(/job began/)
    standby.child.kill('SIGTERM')
    await expect.poll(() => standby.ask('health'), { timeout }).toMatchObject({ problems: [{ message: 'Copycat is draining' }] })

    await member.kill('SIGKILL')
    await standby.ask('resumeJobs')
    expect(await standby.ended).toBe('SIGTERM')
    expect(standby.stdout).toBe('ready\njob began\njob ended\n')

    const restarted = await project.open()
    expect(await restarted.ask('counts')).toMatchObject({ waiting: 0, active: 0, delayed: 0, retrying: 0 })
  })

  it('do not take over a member that was removed', async () => {
    const project = newProject()
    const ports = await freePorts(2)
    const first = await project.open(deployed(ports.slice(0, 1), 1))

    // With this option, a member that is started again after its removal would join again.
    const joining = { ...deployed(ports, 2), COPYCAT_JOIN: 'true' }
    const second = await project.open(joining)
    const standby = await project.open(joining)

    await first.ask('remove', 2)
    await second.prints(/was removed/)

    // Ten looks at the lock.
    await delay(2_000)

    expect(await standby.ask('role')).toBe('client')
    expect(await first.ask('voters')).toEqual([1])

    await standby.ask('put', 'still', 'a client')
  })
})
