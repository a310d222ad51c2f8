import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Instances } from '../launcher/instances.ts'

/** Starts an instance whose application throws an error with this code in its first starts. */
function startFailing({ code, failures }: { code: string; failures: number }) {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-demo-'))
  const application = `
    import { appendFileSync, statSync } from 'node:fs'
    appendFileSync('starts', '.')
    if (statSync('starts').size <= ${failures}) throw Object.assign(new Error('failed on purpose'), { code: '${code}' })
  `
  writeFileSync(path.join(directory, 'indexer.mjs'), application)
  cpSync(path.join(import.meta.dirname, '../launcher/instance.mjs'), path.join(directory, 'bin/instance.mjs'))

  const onRestart = vi.fn()
  const instances = new Instances({ directory, folder: directory, members: [], secret: '', onOutput() {}, onRestart })
  onTestFinished(async () => {
    await instances.stop()
    rmSync(directory, { recursive: true })
  })

  instances.start(1)
  return { instances, onRestart }
}

describe('An instance that fails while it starts', () => {
  it('is restarted if its session has expired', async () => {
    const { instances, onRestart } = startFailing({ code: 'COPYCAT_SESSION_EXPIRED', failures: 1 })

    await Promise.race([instances.crashed, vi.waitUntil(() => instances.haveStarted, 30_000)])

    expect(onRestart.mock.calls).toEqual([[1]])
  })

  it('fails the demo if that keeps happening', async () => {
    const { instances, onRestart } = startFailing({ code: 'COPYCAT_SESSION_EXPIRED', failures: 10 })

    await expect(instances.crashed).rejects.toThrow('lost its session again')
    expect(onRestart).toHaveBeenCalledTimes(3)
  })

  it('fails the demo at once for any other error', async () => {
    const { instances, onRestart } = startFailing({ code: 'EACCES', failures: 1 })

    await expect(instances.crashed).rejects.toThrow('failed on purpose')
    expect(onRestart).not.toHaveBeenCalled()
  })
})
