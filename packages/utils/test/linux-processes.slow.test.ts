import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { linuxProcesses } from '../src/linux-processes.ts'

const onLinux = it.runIf(process.platform === 'linux')

/** Starts a process in a group of its own, which runs `first` and then waits. */
async function startProcess(first = '') {
  const source = new URL('../src/linux-processes.ts', import.meta.url).href
  const report = `console.log(JSON.stringify((await import('${source}')).linuxProcesses()))`
  const program = `${first}; ${report}; setTimeout(() => {}, 60_000)`
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], { stdio: 'pipe', detached: true })
  onTestFinished(() => void child.kill('SIGKILL'))

  const other = JSON.parse(String(await once(child.stdout, 'data'))) as { scope: string; self: string }
  return { child, other }
}

onLinux('a process has not exited while a child that it has started still runs', async () => {
  const { child, other } = await startProcess("child_process.spawn('sleep', ['60'], { stdio: 'ignore' })")
  const own = linuxProcesses()!

  child.kill('SIGKILL')
  await once(child, 'exit')
  const withChild = own.hasExited(other.self)
  process.kill(-child.pid!, 'SIGKILL')

  expect(withChild).toBe(false)
  await expect.poll(() => own.hasExited(other.self), { timeout: 10_000 }).toBe(true)
})

onLinux('a worker of node:cluster in its group does not count as its child', async () => {
  const options = "{ stdio: 'ignore', env: { ...process.env, NODE_UNIQUE_ID: '2' } }"
  const { child, other } = await startProcess(`child_process.spawn('sleep', ['60'], ${options})`)
  onTestFinished(() => void process.kill(-child.pid!, 'SIGKILL'))

  child.kill('SIGKILL')
  await once(child, 'exit')

  expect(linuxProcesses()!.hasExited(other.self)).toBe(true)
})

onLinux('a process has exited once it is killed, but not while it is frozen', async () => {
  const { child, other } = await startProcess()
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

  expect(own.hasExited(`${process.pid} 1 999999999`)).toBe(true)
  expect([own.self, '', '0 1 2', '-1 1 2', 'self 1 2', '999999999 1'].filter((id) => own.hasExited(id))).toEqual([])
})
