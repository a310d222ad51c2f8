import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DistributedMap } from '@copycat/all'
import { Command } from 'commander'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished, vi } from 'vitest'
import { backUpWithProgress } from '../src/backup-progress.ts'
import { Cli } from '../src/cli.ts'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

it('shows the progress of a backup only in a terminal', { tags: 'heavy' }, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'copycat-backup-'))
  onTestFinished(() => removeFolder(directory))
  const { replica, env } = await openReplica()
  const map = await replica.create('/map', DistributedMap<number, string>)
  for (let key = 0; key < 5; key++) await map.set(key, 'x'.repeat(500_000))

  const person = new FakeTerminal(env, 'yes')
  const script = new FakeTerminal(env)
  for (const terminal of [person, script]) expect(await runCli(['backup', join(directory, 'file')], terminal)).toBe(ExitCode.done)

  expect(person.errors.match(/^copied .*/gm)).toEqual(['copied 1.0 MiB of 2.4 MiB', 'copied 2.0 MiB of 2.4 MiB'])
  expect(script.errors).not.toMatch(/^copied/m)
})

it('says whether a backup is waiting for the snapshot or for the copy', async () => {
  const cli = new Cli(new Command(), new FakeTerminal())
  const wait = vi.spyOn(cli, 'wait')
  const backup = vi.fn((_write: (bytes: Uint8Array, offset: number) => unknown) => Promise.resolve({ index: 1, size: 1 }))
  await backUpWithProgress(cli, { backup }, () => Promise.resolve())

  const describeWait = wait.mock.lastCall![0] as () => string
  expect(describeWait()).toBe('a member to take a snapshot')

  const [write] = backup.mock.lastCall!
  await write(Uint8Array.of(1), 0)
  expect(describeWait()).toBe('the snapshot to be copied')
})
