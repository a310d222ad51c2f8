import { randomUUID } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
// Loaded here, so that the time this takes does not count against the test.
import '@copycat/all'
import { expect, it, onTestFinished, vi } from 'vitest'

// Only a copy of the template has its dependencies installed.
vi.mock('@prometheus-io/client', () => ({ Gauge: vi.fn() }))

/** Loads the module anew, because it reads its variables when it is loaded. */
async function startBackups(copycat: object): Promise<void> {
  const file = path.join(import.meta.dirname, '../service/backups.mjs')
  const backups = (await import(`${file}?${randomUUID()}`)) as { startBackups: typeof startBackups }
  await backups.startBackups(copycat)
}

it('the service deletes no backup on the day of a restore, and keeps the restored one after that', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'backups-'))
  onTestFinished(() => {
    vi.unstubAllEnvs().restoreAllMocks()
    rmSync(directory, { recursive: true })
  })
  const old = Array.from({ length: 15 }, (_, day) => `shop-2020-01-${day + 10}T023000.000Z.backup`)

  for (const name of old) writeFileSync(path.join(directory, name), '')
  vi.stubEnv('BACKUP_DIR', directory).stubEnv('COPYCAT_RESTORE', path.join(directory, old[0]!))
  vi.spyOn(console, 'log').mockReturnValue()

  const work = vi.fn<(job: () => Promise<void>) => void>()
  await startBackups({
    create: () => ({ work, local: vi.fn(), set: vi.fn(), waitUntilCreated: vi.fn(), schedule: vi.fn() }),
    server: { cluster: { backup: (file: string) => writeFileSync(file, '') } },
  })
  const [takeBackup] = work.mock.calls[0]!

  await takeBackup()
  expect(readdirSync(directory)).toEqual(expect.arrayContaining(old))

  vi.spyOn(process, 'uptime').mockReturnValue(25 * 60 * 60)
  await takeBackup()
  expect(readdirSync(directory)).toContain(old[0])
  expect(readdirSync(directory)).not.toContain(old[1])
})

it('a client starts to take backups once it has taken over the member', { tags: 'heavy' }, async () => {
  const resource = { work: vi.fn(), local: vi.fn(), waitUntilCreated: vi.fn(), schedule: vi.fn() }
  const client = { create: () => resource }
  const starting = startBackups(client)
  await expect.poll(() => resource.local, { timeout: 10_000 }).toHaveBeenCalled()
  expect(resource.work).not.toHaveBeenCalled()

  Object.assign(client, { server: {} })
  await starting

  expect(resource.work).toHaveBeenCalledOnce()
})
