import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { describe, expect, it } from 'vitest'
import type { Program } from './processes.ts'
import { deployed, type Project, useProjects } from './project.ts'

const newProject = useProjects()
const timeout = 300_000
const refusal = /has no data and is waiting for a member of cluster \w{32}\. It will not bootstrap/
const killAll = (programs: readonly Program[]): Promise<unknown> => Promise.all(programs.map((one) => one.kill('SIGKILL')))

function openAll(project: Project, ports: readonly number[], ids: readonly number[], env = {}): Promise<Program[]> {
  return Promise.all(ids.map((id) => project.open({ ...deployed(ports, id), ...env })))
}

/** Starts members that must not open, and waits until each has said why. */
async function expectRefused(
  project: Project,
  ports: readonly number[],
  ids: readonly number[],
  env: object,
): Promise<Program[]> {
  const programs = ids.map((id) => project.start({ ...deployed(ports, id), ...env }))

  for (const program of programs) await program.prints(refusal)

  expect(programs.filter(({ stdout, stderr }) => /ready|bootstrapped/.test(stdout + stderr))).toEqual([])

  return programs
}

describe('a cluster of one grows to three by a longer list', { timeout }, () => {
  it.each(['the new members first', 'the old member first', 'the new members while the old one is down'])('%s', async (order) => {
    const project = newProject()
    const ports = await freePorts(3)
    const [alone] = await openAll(project, ports.slice(0, 1), [1])

    await alone!.ask('put', 'order', 'paid')
    const clusterId = await alone!.ask('clusterId')
    const add = (): Promise<Program[]> => openAll(project, ports, [2, 3])
    let added = order === 'the new members first' ? await add() : undefined
    await alone!.kill('SIGTERM')

    if (order === 'the new members while the old one is down') {
      added = [2, 3].map((id) => project.start(deployed(ports, id)))
      for (const program of added) await program.prints(/Copycat is member/)
    }

    const [first] = await openAll(project, ports, [1])
    added ??= await add()
    for (const program of added) await program.prints(/^ready$/m)
    await expect.poll(() => first!.ask('voters')).toEqual([1, 2, 3])

    await first!.kill('SIGKILL')
    for (const program of added) {
      expect(await program.ask('get', 'order')).toBe('paid')
      expect(await program.ask('clusterId')).toEqual(clusterId)
    }
  })
})

describe('COPYCAT_CLUSTER_ID refuses a second cluster despite the option bootstrap', { timeout }, () => {
  it('when all three volumes are missing, which without it begins one', async () => {
    const project = newProject()
    const ports = await freePorts(3)
    const old = await openAll(project, ports, [1, 2, 3])
    const pinned = { COPYCAT_CLUSTER_ID: await old[0]!.ask<string>('clusterId') }

    await killAll(old)
    for (const id of [1, 2, 3]) project.loseDisk(id)
    await killAll(await expectRefused(project, ports, [1, 2, 3], pinned))

    const [other] = await openAll(project, ports, [1, 2, 3])
    expect(await other!.ask('clusterId')).not.toBe(pinned.COPYCAT_CLUSTER_ID)

    const client = project.start({ ...deployed(ports), ...pinned }, { openTimeout: 5_000 })
    expect(await client.ended).toBe(1)
    expect(client.stderr).toMatch("must be the id of the server's cluster")
  })

  it('when the three initial members of seven lose their disks while they are cut off', async () => {
    const project = newProject()
    const ports = await freePorts(7)
    const initial = await openAll(project, ports.slice(0, 3), [1, 2, 3])
    const pinned = { COPYCAT_CLUSTER_ID: await initial[0]!.ask<string>('clusterId') }
    const later = await openAll(project, ports, [4, 5, 6, 7], pinned)

    await later[0]!.ask('put', 'order', 'paid')
    await expect.poll(async () => JSON.stringify(await initial[0]!.ask('health'))).toContain('remove the bootstrap option')

    // Stopped processes neither dial nor answer.
    for (const { child } of later) child.kill('SIGSTOP')
    await killAll(initial)
    for (const id of [1, 2, 3]) project.loseDisk(id)

    const back = await expectRefused(project, ports.slice(0, 3), [1, 2, 3], pinned)
    for (const { child } of later) child.kill('SIGCONT')
    for (const program of back) await program.prints(/^ready$/m)
    for (const program of back) {
      expect(await program.ask('get', 'order')).toBe('paid')
      expect(await program.ask('clusterId')).toEqual(pinned.COPYCAT_CLUSTER_ID)
    }
  })

  it('when a single initial member gets a new disk and a new address', async () => {
    const project = newProject()
    const [newPort, ...ports] = await freePorts(4)
    const [first] = await openAll(project, ports.slice(0, 1), [1])
    const pinned = { COPYCAT_CLUSTER_ID: await first!.ask<string>('clusterId') }
    await openAll(project, ports, [2, 3], pinned)

    await first!.ask('put', 'order', 'paid')
    await first!.kill('SIGKILL')
    project.loseDisk(1)
    await expectRefused(project, [newPort!], [1], pinned)
    const client = await project.open({ ...deployed([newPort!, ...ports.slice(1)]), ...pinned })

    expect(await client.ask('get', 'order')).toBe('paid')
  })
})
