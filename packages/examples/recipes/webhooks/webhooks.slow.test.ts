import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { json } from 'node:stream/consumers'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { expect, it, onTestFinished } from 'vitest'

const ids = Array.from({ length: 10 }, (_, n) => String(n))

async function ask(instance: ChildProcess, events: object[]): Promise<number> {
  instance.send(events)
  const [leader] = (await once(instance, 'message')) as [number]
  return leader
}

async function kill(instance: ChildProcess): Promise<void> {
  if (instance.kill('SIGKILL')) await once(instance, 'exit')
}

it.runIf(process.platform === 'linux')('keeps the order when the leader is killed, and goes on when it is back', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'copycat-webhooks-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [receiverPort, ...ports] = await freePorts(4)

  const start = async (id: number): Promise<ChildProcess> => {
    const args = [id, path.join(folder, String(id)), ...ports].map(String)
    const instance = fork(path.join(import.meta.dirname, 'instance-process.ts'), args, { execArgv: [], stdio: 'ignore' })
    onTestFinished(() => kill(instance))
    await once(instance, 'message')
    return instance
  }
  const instances = await Promise.all([1, 2, 3].map(start))
  const leader = await ask(instances[0]!, [])

  // The leader's deliveries get no answer, so it dies while it holds their groups.
  const received = new Map<string, string[]>()
  const held = new Set<string>()
  let isHolding = true
  const receiver = createServer((request, response) => {
    void json(request).then((event) => {
      const { id } = event as { id: string }
      const seen = received.getOrInsert(request.url!, [])
      if (seen.at(-1) !== id) seen.push(id)

      if (isHolding && request.headers['instance'] === String(leader)) held.add(request.url!)
      else response.end()
    })
  }).listen(receiverPort, '127.0.0.1')
  onTestFinished(() => void receiver.close().closeAllConnections())

  const endpoints = Array.from({ length: 12 }, (_, n) => `http://127.0.0.1:${receiverPort}/${n}`)
  await ask(
    instances[0]!,
    ids.flatMap((id) => endpoints.map((endpoint) => ({ endpoint, id }))),
  )
  await expect.poll(() => held.size, { timeout: 30_000 }).toBeGreaterThan(2)

  await kill(instances[leader - 1]!)
  isHolding = false
  await start(leader)

  // Without the kernel's proof that the old process has exited, its groups would wait for 35 seconds.
  await expect.poll(() => [...received.values()], { timeout: 5_000 }).toEqual(endpoints.map(() => ids))
})
