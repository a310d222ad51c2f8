import { exec, execFile, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { ask, installService } from './installed-service.ts'

// The template runs unchanged, so it takes the ports 8001 to 8004 of this machine.

const hasDocker = spawnSync('docker', ['compose', 'ls'], { timeout: 60_000 }).status === 0
const skipped = hasDocker ? '' : ' (SKIPPED: `docker compose` finds no Docker engine on this machine)'

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8')
const ids = [1, 2, 3]
const patiently = { timeout: 180_000, interval: 1_000 }

/** What the test reads of `copycat status --json --timeout 20000`. */
interface Status {
  readonly clusterId: string
  readonly leader: number
  readonly members: readonly { readonly type: string; readonly health: string }[]
}

/** A copy of the template. Its random name keeps the test away from the volumes of a real project called shop. */
class Project {
  readonly name = `shop-test-${randomBytes(4).toString('hex')}`
  readonly scratch = mkdtempSync(path.join(tmpdir(), 'copycat-compose-'))
  readonly folder = path.join(this.scratch, this.name)

  /** Runs `docker` in the project. @returns its standard output. */
  async docker(command: string): Promise<string> {
    const running = promisify(execFile)('docker', command.split(' '), { cwd: this.folder, maxBuffer: 64 << 20 })
    running.child.stdin!.end()
    return (await running).stdout
  }

  editService(before: string, after: string): void {
    const file = path.join(this.folder, 'service.mjs')
    const source = readFileSync(file, 'utf8')
    expect(source).toContain(before)

    writeFileSync(file, source.replace(before, after))
  }

  /** Runs the README's command for an update. */
  async update(): Promise<void> {
    const [command] = /^for id .*docker compose up.*$/m.exec(readme)!

    await promisify(exec)(command, { cwd: this.folder, maxBuffer: 64 << 20 })
  }

  /** Runs the README's commands for a restore, in a shell that doesn't stop at errors by itself. @returns their output. */
  async restore(file: string): Promise<string> {
    const section = readme.slice(readme.indexOf('### Restoring with Docker Compose'))
    const [commands] = /^ +\($.*?^ +\)$/ms.exec(section)!

    const running = promisify(exec)(commands, { cwd: this.folder, env: { ...process.env, file }, maxBuffer: 64 << 20 })
    running.child.stdin!.end()
    return (await running).stdout
  }

  /** Waits until all three instances are ready and vote. */
  async whole(): Promise<Status> {
    for (const id of ids) await expectAnswer(id, 'GET /ready', /^200/)

    let status!: Status
    const members = async (): Promise<string[]> => {
      status = JSON.parse(await this.docker('compose exec -T shop-1 copycat status --json --timeout 20000')) as Status
      return status.members.map(({ type, health }) => `${health} ${type}`)
    }

    await expect.poll(members, patiently).toEqual(ids.map(() => 'ready voter'))

    return status
  }

  /** Waits until the cluster has recorded a backup that began after this call. @returns its file. */
  async nextBackup(): Promise<string> {
    const now = Date.now()
    let last!: { readonly time: number; readonly file: string }
    const time = async (): Promise<number> => {
      last = JSON.parse(await this.docker('compose exec -T shop-1 copycat get /last-backup --json')) as typeof last
      return last.time
    }

    await expect.poll(time, patiently).toBeGreaterThan(now)

    return last.file
  }
}

function expectAnswer(id: number, request: string, answer: RegExp | string): Promise<void> {
  return expect.poll(() => ask(8000 + id, request), patiently).toMatch(answer)
}

async function startProject(): Promise<Project> {
  const project = new Project()
  onTestFinished(async ({ task }) => {
    try {
      if (task.result?.state === 'fail') process.stderr.write(await project.docker('compose logs --tail 100'))
      await project.docker('compose --profile tools down --volumes --remove-orphans --timeout 1')

      // `down --rmi` removes images in parallel, which can fail when they share their layers.
      const images = await project.docker(`image ls --format {{.Repository}} --filter reference=${project.name}-*`)
      for (const image of images.split('\n').filter(Boolean)) await project.docker(`image rm ${image}`)
    } finally {
      rmSync(project.scratch, { recursive: true })
    }
  }, 180_000)
  await installService(project.folder)

  // The schedule is the only setting that differs from the README, because the test cannot wait for the night.
  const variables = `COPYCAT_SECRET=${randomBytes(32).toString('hex')}\nBACKUP_CRON='*/20 * * * * *'\n`
  writeFileSync(path.join(project.folder, '.env'), variables)
  await project.docker('compose up --build --detach')
  await project.docker('compose exec -T shop-1 copycat init')
  return project
}

it.skipIf(!hasDocker)(
  `compose.yaml survives a killed leader and a deleted volume, and restores its own backup${skipped}`,
  { timeout: 1_800_000 },
  async () => {
    const project = await startProject()
    const { clusterId, leader } = await project.whole()
    expect(await ask(8001, 'PUT /greeting?text=Ahoy')).toBe('200 changed')

    // Kill the leader. The other two take writes and run jobs.
    const survivor = (leader % 3) + 1
    await project.docker(`compose kill shop-${leader}`)
    await expectAnswer(survivor, 'POST /mails?to=ada', /^202 job \d+$/)
    await expect.poll(() => project.docker('compose logs'), patiently).toContain('sending a mail to ada')

    // Delete its volume. It gets the data from the others.
    await project.docker(`compose rm --force shop-${leader}`)
    await project.docker(`volume rm ${project.name}_data-${leader}`)
    await project.docker(`compose up --detach shop-${leader}`)
    expect(await project.whole()).toMatchObject({ clusterId })
    await expectAnswer(leader, 'GET /', `200 Ahoy from member ${leader}`)

    // Wait for a backup that has the next write, and copy it out of the container.
    expect(await ask(8000 + leader, 'PUT /greeting?text=Saved')).toBe('200 changed')

    const file = await project.nextBackup()
    expect(await ask(8001, 'PUT /greeting?text=Lost')).toBe('200 changed')

    await project.docker('compose cp shop-1:/backups .')
    const backup = path.join(project.folder, file)

    // A truncated file changes nothing.
    const truncated = path.join(project.folder, 'truncated.backup')
    writeFileSync(truncated, readFileSync(backup).subarray(0, -10))
    await expect(project.restore(truncated)).rejects.toThrow('Use another backup')
    expect(await project.whole()).toMatchObject({ clusterId })
    for (const id of ids) await expectAnswer(id, 'GET /', `200 Lost from member ${id}`)

    // The whole file replaces the data of the running cluster, and the old data stays on the volumes.
    const output = await project.restore(backup)
    const replaced = await project.whole()
    expect(replaced.clusterId).not.toBe(clusterId)
    expect(output).toContain(replaced.clusterId)
    for (const id of ids) await expectAnswer(id, 'GET /', `200 Saved from member ${id}`)
    for (const id of ids) expect(await project.docker(`compose exec -T shop-${id} ls /data`)).toContain('copycat.old-')

    // While `.env` names the backup, the console's container finds the cluster, and `up` leaves the instances alone.
    const containers = await project.docker('compose ps --quiet')
    expect(await project.docker('compose run --rm -T console copycat status --timeout 20000')).toContain(replaced.clusterId)
    await project.docker('compose up --wait')
    expect(await project.docker('compose ps --quiet')).toBe(containers)

    // Lose everything but the file.
    await project.docker('compose down --volumes')
    await project.restore(backup)
    const restored = await project.whole()
    expect([clusterId, replaced.clusterId]).not.toContain(restored.clusterId)
    for (const id of ids) await expectAnswer(id, 'GET /', `200 Saved from member ${id}`)
    await expectAnswer(2, 'POST /mails?to=grace', /^202 job \d+$/)
    await expect.poll(() => project.docker('compose logs'), patiently).toContain('sending a mail to grace')

    // The console can be reached from outside its container.
    await project.docker('compose run --rm --detach --service-ports console')
    await expectAnswer(4, 'GET /', 'Copycat console')
  },
)

/** A handler that takes up to three seconds, and notes each mail on the volume that all instances share. */
const slowHandler = `async ({ data }) => {
  await new Promise((resolve) => setTimeout(resolve, 3000 * Math.random()))
  process.getBuiltinModule('fs').appendFileSync('/backups/sent', data + ' ')
}`

it.skipIf(!hasDocker)(`an update of compose.yaml's instances runs no job twice${skipped}`, { timeout: 1_800_000 }, async () => {
  const project = await startProject()
  await project.whole()
  project.editService("({ data }) => console.log('sending a mail to', data)", slowHandler)
  await project.update()

  // These keep the workers busy for over a minute.
  const mails = Array.from({ length: 700 }, (_, number) => `mail-${number}`)
  for (const mail of mails) expect(await ask(8001, `POST /mails?to=${mail}`)).toMatch(/^202/)

  project.editService("?? 'Hello'} from", "?? 'Updated'} from")
  await project.update()
  for (const id of ids) expect(await ask(8000 + id, 'GET /')).toBe(`200 Updated from member ${id}`)

  const showQueue = (): Promise<string> => project.docker('compose exec -T shop-1 copycat resources show /mails')
  await expect.poll(showQueue, patiently).toMatch(new RegExp(`^completed +${mails.length}$`, 'm'))

  const sent = await project.docker('compose exec -T shop-1 cat /backups/sent')
  expect(sent.trim().split(' ').sort()).toEqual(mails.sort())
})
