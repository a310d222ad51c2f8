import { mock } from 'node:test'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { afterEach, expect, it, vi } from 'vitest'
import type { Context } from '../src/context.ts'
import { loggerOf } from '../src/logger.ts'

afterEach(() => {
  vi.useRealTimers()
  mock.timers.reset()

  // Before version 23, Node.js warns that its fake timers are experimental.
  expect(takeWarnings().filter((warning) => !warning.includes('MockTimers'))).toEqual([])
})

async function importAnew(): Promise<new () => Context> {
  vi.resetModules()
  return (await import('../src/system-context.ts')).SystemContext
}

async function expectRealTime(context: Context): Promise<void> {
  await new Promise<void>((resolve) => context.execute(resolve))
  await new Promise<void>((resolve) => context.nextTurn(resolve))
  await new Promise<void>((resolve) => context.timer(context.monotonic() + 2, resolve))

  expect(context.wall()).toBeGreaterThan(Date.UTC(2020, 0))
}

it('finds the real timers behind fake globals that were there before the import', async () => {
  vi.useFakeTimers({ now: 0 })
  await expectRealTime(new (await importAnew())())
})

it('names the cause while fake timers hide the real ones, and works when they are gone', async () => {
  mock.timers.enable({ apis: ['setTimeout', 'setImmediate', 'Date'] })
  const SystemContext = await importAnew()
  expect(() => new SystemContext()).toThrow('fake timers were installed before Copycat was imported')

  mock.timers.reset()
  await expectRealTime(new SystemContext())
})

it('gives log lines the real time under a fake date', () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  vi.useFakeTimers({ now: 0 })

  loggerOf(console, '').warn('a line')

  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/^2\d{3}-.* a line$/))
})
