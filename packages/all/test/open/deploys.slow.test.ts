import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { describe, expect, it } from 'vitest'
import type { Program } from './processes.ts'
import { deployed, useProjects } from './project.ts'

interface Order {
  readonly times: number
  readonly price: number
  readonly receipt: string
}

const newProject = useProjects()
const patiently = { timeout: 90_000, interval: 100 }

/** The orders that a program has printed as acknowledged. */
function placedBy({ stdout }: Program): { id: string; price: number; receipt: string }[] {
  const lines = stdout.matchAll(/^placed (\S+) (\d) (\S{36})$/gm)
  return Array.from(lines, ([, id, price, receipt]) => ({ id: id!, price: Number(price), receipt: receipt! }))
}

async function readOrders(program: Program): Promise<Map<string, Order>> {
  const rows = new Map<string, Order>()
  for (;;) {
    const lastId = [...rows.keys()].at(-1) ?? ''
    const page = await program.ask<[string, Order][]>('page', lastId)
    if (page.length === 0) return rows

    for (const [id, order] of page) rows.set(id, order)
  }
}

it(
  'three processes under load lose no call and repeat none through deploys, a rollback and kills',
  { timeout: 600_000 },
  async () => {
    const project = newProject()
    const ports = await freePorts(3)
    const all: Program[] = []
    const running = new Map<number, { program: Program; release: number }>()
    const placed = () => all.flatMap(placedBy)
    const member = (id: number): Program => running.get(id)!.program

    async function start(id: number, { release }: { release: number }): Promise<void> {
      const program = project.run('orders.mjs', { ...deployed(ports, id), RELEASE: String(release) })

      all.push(program)
      running.set(id, { program, release })

      await expect.poll(() => placedBy(program).length, patiently).toBeGreaterThan(5)
    }

    async function deploy(id: number, { release }: { release: number }): Promise<void> {
      await member(id).kill('SIGTERM')
      await start(id, { release })
    }

    async function lead(id: number): Promise<void> {
      const isLeading = async (): Promise<boolean> => {
        const leader = await member(id).ask<number | undefined>('leader')
        if (leader !== id && leader !== undefined)
          await member(leader)
            .ask('lead', id)
            .catch(() => undefined)

        return leader === id
      }
      await expect.poll(isLeading, patiently).toBe(true)
    }

    /** Kills a member while it leads, and starts it again with the same release. */
    async function killLeader(id: number): Promise<void> {
      await lead(id)
      const before = placed().length

      await expect.poll(() => placed().length, patiently).toBeGreaterThan(before + 20)

      await member(id).kill('SIGKILL')
      await start(id, { release: running.get(id)!.release })
    }

    await Promise.all([1, 2, 3].map((id) => start(id, { release: 1 })))

    // A rolling deploy with an edited handler.
    await deploy(3, { release: 2 })
    await killLeader(3)
    await deploy(2, { release: 2 })
    await deploy(1, { release: 2 })

    // A release with a migration is rolled back before it has led. It is down for the election, which it might win.
    await lead(1)
    await deploy(3, { release: 3 })

    await member(3).kill('SIGTERM')
    await member(1).kill('SIGKILL')
    await Promise.all([start(1, { release: 2 }), start(3, { release: 2 })])
    expect(await member(1).ask('total')).toMatchObject({ hasCents: false })

    // The same release is deployed for good.
    await deploy(3, { release: 3 })
    await deploy(2, { release: 3 })
    await killLeader(3)
    await deploy(1, { release: 3 })

    await Promise.all([1, 2, 3].map((id) => member(id).ask('stop')))
    const rows = await readOrders(member(1))

    const acknowledged = placed()
    const stored = acknowledged.map(({ id }) => ({ id, price: rows.get(id)?.price, receipt: rows.get(id)?.receipt }))
    expect(stored).toEqual(acknowledged)
    expect(new Set(acknowledged.map(({ price }) => price))).toEqual(new Set([1, 2]))
    expect([...rows.values()].filter(({ times }) => times !== 1)).toEqual([])

    const rejected = all.flatMap(({ stdout }) => Array.from(stdout.matchAll(/^failed (\S+) not-applied/gm), (match) => match[1]!))
    expect(rejected.filter((id) => rows.has(id))).toEqual([])

    const cents = [...rows.values()].reduce((sum, { price }) => sum + 100 * price, 0)
    expect(await member(1).ask('total')).toEqual({ cents, hasCents: true })
  },
)

describe('a single instance that starts while its old container runs', { tags: 'linux', timeout: 120_000 }, () => {
  async function startOldContainer() {
    const project = newProject()
    const env = deployed(await freePorts(1), 1)
    const old = await project.open(env)
    await old.ask('put', 'who', 'old')
    project.moveToOtherContainer(old, 'data-1')

    return { project, env, old }
  }

  it('says that the old one must stop first, and then takes over', async () => {
    const { project, env, old } = await startOldContainer()

    const next = project.start(env)
    await next.prints(/another container or machine .* holds .*data-1\. .* stop the old container first/)
    expect(next.stderr).not.toContain('no cluster was found')

    await old.kill('SIGKILL')
    await next.prints(/^ready$/m)
    expect(await next.ask('get', 'who')).toBe('old')
  })

  it('does not blame the majority or the secret when it gives up', async () => {
    const { project, env } = await startOldContainer()

    const next = project.start(env, { openTimeout: 500 })

    expect(await next.ended).toBe(1)
    expect(next.stderr).toMatch(/no cluster was found: .* stop the old container first/)
    expect(next.stderr).not.toMatch(/majority|COPYCAT_SECRET/)
  })
})
