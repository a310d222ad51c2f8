import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { describe, expect, it, onTestFinished } from 'vitest'

function createFolder(files: Record<string, string> = {}): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'copycat demo '))
  onTestFinished(() => rmSync(folder, { recursive: true }))

  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(folder, name), content)
  return folder
}

function launch(...args: string[]) {
  const temporary = createFolder()
  const main = path.join(import.meta.dirname, '../launcher/main.mjs')
  const demo = execa(process.execPath, [main, ...args], { env: { TMPDIR: temporary, TEMP: temporary }, reject: false })
  onTestFinished(() => void demo.kill())

  return { demo, temporary }
}

describe('The demo', () => {
  it('reports the duplicate files of a folder, and leaves nothing behind', async () => {
    const { demo, temporary } = launch(createFolder({ 'a.txt': 'same', 'b.txt': 'same', 'c.txt': 'different' }))

    const { exitCode, stdout, stderr } = await demo

    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
    expect(stdout).toContain('  a.txt = b.txt\n')
    expect(stdout).toMatch(/files indexed +3\n/)
    expect(stdout).not.toContain('127.0.0.1')
    expect(readdirSync(temporary)).toEqual([])
  })

  it("passes although its launcher stalls for longer than the instances' session timeout", { tags: 'posix' }, async () => {
    const { demo } = launch(createFolder({ 'a.txt': 'one' }))
    for await (const line of demo.iterable()) {
      if (!line.includes('formed a cluster')) continue

      demo.kill('SIGSTOP')
      await delay(5_000)
      demo.kill('SIGCONT')
    }

    const { exitCode, stdout, stderr } = await demo

    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
    expect(stdout).toContain('formed a cluster')
  })

  it.each([
    { name: 'missing', problem: 'does not exist' },
    { name: '.', problem: 'contains no files' },
  ])('fails if the folder $problem', async ({ name, problem }) => {
    const { demo } = launch(path.join(createFolder(), name))

    const { exitCode, stderr } = await demo

    expect(exitCode).toBe(1)
    expect(stderr).toContain(problem)
  })

  it('serves its console and the printed commands with --keep, until it is interrupted', { tags: 'posix' }, async () => {
    const { demo, temporary } = launch('--keep', createFolder({ 'a.txt': 'one' }))
    let output = ''
    demo.stdout.on('data', (chunk) => (output += String(chunk)))
    await expect.poll(() => output, { timeout: 100_000 }).toContain('/reports\n')

    const page = await fetch(/http:\S+/.exec(output)![0])
    expect(await page.text()).toContain('<title>')

    for (const command of output.match(/node ".*/g)!) {
      await expect(execa(command, { shell: true })).resolves.toMatchObject({ exitCode: 0 })
    }

    demo.kill('SIGINT')
    await expect(demo).resolves.toMatchObject({ exitCode: 0 })
    expect(readdirSync(temporary)).toEqual([])
  })
})
