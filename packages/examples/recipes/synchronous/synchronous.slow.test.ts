import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'

function runRecipe(variables: Readonly<Record<string, string>> = {}) {
  const dataDir = mkdtempSync(path.join(tmpdir(), 'copycat-synchronous-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }))

  const env = { COPYCAT_DATA_DIR: dataDir, ...variables }
  return execa(process.execPath, ['main.mjs'], { cwd: import.meta.dirname, env, reject: false, timeout: 50_000 })
}

it('reads its own write without an await, and exits', { timeout: 60_000 }, async () => {
  expect(await runRecipe()).toMatchObject({ exitCode: 0, stdout: 'dark' })
})

it("throws Copycat's error in the calling thread if it cannot open", { timeout: 60_000 }, async () => {
  const { exitCode, stderr } = await runRecipe({ COPYCAT_SECRET: 'too short' })

  expect(exitCode).toBe(1)
  expect(stderr).toContain('COPYCAT_CONFIGURATION')
})
