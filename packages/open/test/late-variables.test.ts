import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { silentLogger } from '@copycat/utils'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { watchLateVariables } from '../src/environment/late-variables.ts'
import { type Environment, type GivenSettings, readSettings } from '../src/environment/settings.ts'

const newPath = temporaryFiles()

/** Watches the environment of a process that has just opened its local cluster. `load` adds variables, as dotenv does. */
function watch(initial: Environment = {}, options: GivenSettings = {}) {
  const env = { ...initial }
  const warn = vi.fn()
  const stop = watchLateVariables(readSettings(options, env), newPath(), env, { ...silentLogger, warn })

  return { warn, stop, load: (late: Environment) => Object.assign(env, late) }
}

describe('a process with a local cluster', () => {
  beforeEach(() => {
    // Vitest fakes only the global timers.
    vi.useFakeTimers()
    const setting = vi.spyOn(timers, 'setInterval').mockImplementation(setInterval)
    const clearing = vi.spyOn(timers, 'clearInterval').mockImplementation(clearInterval)
    syncBuiltinESMExports()

    return () => {
      setting.mockRestore()
      clearing.mockRestore()
      syncBuiltinESMExports()
      vi.useRealTimers()
    }
  })

  it.each([
    [{ NODE_ENV: 'production' }, 'NODE_ENV is production'],
    [{ COPYCAT_MEMBERS: 'a,b,c' }, 'COPYCAT_MEMBERS is set'],
    [{ COPYCAT_ADDRESS: 'box1', NODE_ENV: 'development' }, 'COPYCAT_ADDRESS is set'],
    [{ COPYCAT_DATA_DIR: '/nowhere' }, 'COPYCAT_DATA_DIR is set'],
    [{ COPYCAT_MEMBER: 'a,b,c' }, 'did you mean COPYCAT_MEMBERS?'],
    [{ COPYCAT_SECRET: 'hunter2' }, 'COPYCAT_SECRET must be at least 16 bytes'],
  ])('warns once if %j appears later', (late, sign) => {
    const { warn, stop, load } = watch()

    load(late)
    vi.advanceTimersByTime(1_000)
    expect(warn.mock.calls).toEqual([[expect.stringContaining(sign)]])
    expect(String(warn.mock.calls)).not.toContain('hunter2')

    vi.advanceTimersByTime(5_000)
    stop()
    expect(warn).toHaveBeenCalledOnce()
  })

  it.each([
    [{}, { NODE_ENV: 'development', PORT: '3000', COPYCAT_MEMBERS: '' }],
    [{}, { COPYCAT_ELECTION_TIMEOUT: '900' }],
    [{ COPYCAT_DATA_DIR: 'relative/to/an/earlier/working/directory' }, {}],
    [{ VITEST: 'true' }, { COPYCAT_MEMBERS: 'a,b,c' }],
  ])('that began with %j says nothing if %j appears later', (initial, late) => {
    const { warn, stop, load } = watch(initial)

    load(late)
    vi.advanceTimersByTime(5_000)
    stop()

    expect(warn).not.toHaveBeenCalled()
  })

  it.each(['VITEST', 'JEST_WORKER_ID', 'NODE_TEST_CONTEXT'])('makes no timer under the test runner that sets %s', (variable) => {
    watch({ [variable]: '1' })

    expect(vi.getTimerCount()).toBe(0)
  })

  it('says nothing about a variable that an option has overridden from the start', () => {
    const { warn, stop } = watch({ COPYCAT_ELECTION_TIMEOUT: '1s' }, { electionTimeout: 1_000 })

    stop()

    expect(warn).not.toHaveBeenCalled()
  })

  it('warns even if it closes within a second', () => {
    const { warn, stop, load } = watch()

    load({ COPYCAT_MEMBERS: 'a,b,c' })
    stop()

    expect({ warnings: warn.mock.calls.length, timers: vi.getTimerCount() }).toEqual({ warnings: 1, timers: 0 })
  })

  it.each([
    { after: 59_000, warnings: 1 },
    { after: 60_000, warnings: 0 },
  ])('gives $warnings warnings about a variable that appears after $after ms, and stops watching', ({ after, warnings }) => {
    const { warn, load } = watch()

    vi.advanceTimersByTime(after)
    load({ COPYCAT_MEMBERS: 'a,b,c' })
    vi.advanceTimersByTime(2_000)

    expect({ warnings: warn.mock.calls.length, timers: vi.getTimerCount() }).toEqual({ warnings, timers: 0 })
  })
})

it('watching for late variables does not keep the process alive', () => {
  const countTimers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length
  const before = countTimers()

  const { stop } = watch()
  const during = countTimers()
  stop()

  expect(during).toBe(before)
})

it("watching for late variables works if the global timers are a browser's, as with jsdom", () => {
  vi.stubGlobal('setInterval', () => 1)
  onTestFinished(() => void vi.unstubAllGlobals())
  const { warn, stop, load } = watch()

  load({ COPYCAT_MEMBERS: 'a,b,c' })
  stop()

  expect(warn).toHaveBeenCalledOnce()
})
