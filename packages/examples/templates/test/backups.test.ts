import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
// Loaded here, so that the time this takes does not count against the test.
import '@copycat/all'
import { expect, it, onTestFinished, vi } from 'vitest'

// Only a copy of the template has its dependencies installed.
vi.mock('prom-client', () => ({ Gauge: vi.fn() }))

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
  const { startBackups } = (await import(path.join(import.meta.dirname, '../service/backups.mjs'))) as {
    startBackups: (copycat: object) => Promise<void>
  }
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
