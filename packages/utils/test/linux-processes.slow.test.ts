import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { linuxProcesses } from '../src/linux-processes.ts'

const onLinux = it.runIf(process.platform === 'linux')

onLinux('a process has exited once it is killed, but not while it is frozen', async () => {
  const source = new URL('../src/linux-processes.ts', import.meta.url).href
  const program = `console.log(JSON.stringify((await import('${source}')).linuxProcesses())); setTimeout(() => {}, 60_000)`
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const other = JSON.parse(String(await once(child.stdout, 'data'))) as { scope: string; self: string }
  const own = linuxProcesses()!
  expect(other.scope).toBe(own.scope)

  child.kill('SIGSTOP')
  expect(own.hasExited(other.self)).toBe(false)

  child.kill('SIGKILL')
  await once(child, 'exit')
  expect(own.hasExited(other.self)).toBe(true)
})

onLinux('an earlier process with the same id has exited, and a malformed id proves nothing', () => {
  const own = linuxProcesses()!

  expect(own.hasExited(`${process.pid} 1`)).toBe(true)
  expect([own.self, '', '0 1', '-1 1', 'self 1'].filter((id) => own.hasExited(id))).toEqual([])
})
