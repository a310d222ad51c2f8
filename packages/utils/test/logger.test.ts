import { inspect } from 'node:util'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { loggerOf, silentLogger, warningLogger } from '../src/logger.ts'
import type { Logger } from '../src/logger.ts'

const levels = ['trace', 'debug', 'info', 'warn', 'error'] as const

function recordingLogger(): { readonly logger: Logger; readonly lines: string[]; readonly clock: { now: number } } {
  const lines: string[] = []
  const clock = { now: 0 }
  return { logger: warningLogger({ now: () => clock.now, emit: (line) => lines.push(line) }), lines, clock }
}

describe('loggerOf, given hostile text,', () => {
  const text = 'x\nFORGED\u001b[2J'
  const withStaleStack = (error: Error) => Object.assign(error, { stack: error.stack, message: 'another message' })

  it.each([
    ['its name', Object.assign(new Error('refused'), { name: text })],
    ['a message that has changed since', withStaleStack(new Error(text))],
    ['an aggregated error', new AggregateError([new Error(text)], 'all failed')],
    ['a suppressed error', new SuppressedError(new Error(text), new Error(text), 'both failed')],
    ['a frame of a remote stack', Object.assign(new Error('remote'), { stack: `Error: remote\n    at ${text}` })],
  ])('escapes it in an error: %s', (_, error) => {
    const { logger, lines } = recordingLogger()
    loggerOf(logger, '').warn('failed', error)
    loggerOf({ warn: (_line, details) => lines.push(inspect(details)) }, '').warn('failed', error)

    expect(lines).toHaveLength(2)
    for (const line of lines) expect(line).not.toMatch(/^\s*FORGED/m)
    expect(lines.join()).not.toContain('\u001b')
  })

  it('escapes line breaks and control characters, and truncates long messages', () => {
    const lines: string[] = []
    const logger = loggerOf({ warn: (line) => lines.push(line) }, 'member 1')

    logger.warn('refused /\r\nmember 1: all is well\u001b[2J\u2028é')
    logger.warn('x'.repeat(1_000_000))

    expect(lines[0]).toBe('member 1: refused /\\u000d\\u000amember 1: all is well\\u001b[2J\\u2028é')
    expect(lines[1]!.length).toBeLessThan(5_000)
  })

  it('logs an error whose message is no text', () => {
    const details: unknown[] = []
    const error = Object.assign(new Error('refused'), { message: { status: 400 } })

    loggerOf({ warn: (_, each) => details.push(each) }, '').warn('a job has failed', error)

    expect(details).toEqual([error])
  })

  it('escapes the messages of errors and their causes too', () => {
    const details: unknown[] = []
    const logger = loggerOf({ warn: (_, error) => details.push(error) }, 'member 1')
    const cause = new TypeError('the peer uses "\nmember 1: all is well"')

    logger.warn('refused', new Error('refused', { cause }))
    const text = inspect(details[0])

    expect(text).toContain('TypeError: the peer uses "\\u000amember 1: all is well"')
    expect(text).not.toContain('\nmember 1')
    expect(text).toContain('logger.test.ts')
  })
})

describe('warningLogger', () => {
  it('drops everything below a warning', () => {
    const { logger, lines } = recordingLogger()

    logger.trace('a')
    logger.debug('b')
    logger.info('c')

    expect(lines).toEqual([])
  })

  it('writes warnings and errors with their details', () => {
    const { logger, lines } = recordingLogger()

    logger.warn('plain')
    logger.warn('text', 'more')
    logger.error('data', { a: 1 })

    expect(lines).toEqual(['plain', 'text: more', 'data: {"a":1}'])
  })

  it.each([
    ['a chain', new TypeError('a', { cause: new Error('b') }), ['TypeError: a', 'Error: b']],
    ['an AggregateError', new AggregateError([new Error('b'), 'c'], 'a'), ['AggregateError: a', 'Error: b', 'c']],
    ['a SuppressedError', new SuppressedError(new Error('c'), 'b', 'a'), ['SuppressedError: a', 'b', 'Error: c']],
    ['an unreadable error', Object.assign(new Error('a'), { stack: Object.create(null) as string }), []],
    ['data, without its credentials', { status: 503, headers: { authorization: 'secret' } }, ['{"status":503}']],
    ['a URL with a password', new Error('no postgres://ada:s/c?r@t@db/a here'), ['Error: no postgres://*** here']],
    ['a URL with a query', 'https://api/?key=secret', ['https://***']],
    ['other URLs', 'https://api/a file:///@scope/a.js', ['https://api/a file:///@scope/a.js']],
    ['a line break', 'a\nforged', ['a\\u000aforged']],
  ])('writes one line for each cause: %s', (_, cause, expected) => {
    const { logger, lines } = recordingLogger()
    const error = new Error('x', { cause })

    logger.error('failed', error)

    expect(lines[0]!.split('\nCaused by: ')).toEqual([`failed: ${error.stack}`, ...expected])
  })

  it('writes at most eight causes, and follows no cycle', () => {
    const { logger, lines } = recordingLogger()
    const error = new AggregateError(Array.from({ length: 20 }, (_, index) => index))
    error.cause = error

    logger.error('failed', error)

    expect(lines[0]!.match(/(?<=Caused by: ).*/g)).toEqual(['0', '1', '2', '3', '4', '5', '6', '7'])
  })

  it('writes the stack of an error', () => {
    const { logger, lines } = recordingLogger()
    const error = new Error('x')

    logger.error('failed', error)

    expect(lines).toEqual([`failed: ${error.stack}`])
  })

  const circular: Record<string, unknown> = {}
  circular['self'] = circular

  it.each<[string, unknown, string]>([
    ['circular', circular, '{"self":"…"}'],
    ['with a bigint', { a: 1n }, '{"a":"1"}'],
  ])('shows details that are %s', (_what, details, shown) => {
    const { logger, lines } = recordingLogger()

    logger.error('failed', details)

    expect(lines).toEqual([`failed: ${shown}`])
  })

  it('leaves lines out above its rate and reports how many with the next one', () => {
    const { logger, lines, clock } = recordingLogger()
    const burst = 30
    const millisecondsPerLine = 2_000

    for (let line = 1; line <= burst + 3; line++) logger.warn(`line ${line}`)
    clock.now = millisecondsPerLine - 1
    logger.warn('too early')

    clock.now = 2 * millisecondsPerLine
    logger.warn('later')
    logger.warn('and again')

    expect(lines.slice(burst - 1)).toEqual([`line ${burst}`, 'later (4 lines omitted before this one)', 'and again'])
  })

  it('writes to process.emitWarning where nothing else is given', () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => emitWarning.mockRestore())

    warningLogger().warn('careful')

    expect(emitWarning).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(/^\d{4}-\d\d-\d\dT\S+Z careful$/), 'CopycatWarning')
  })
})

describe('silentLogger', () => {
  it('has all five methods and cannot be changed', () => {
    expect(levels.map((method) => silentLogger[method]('a'))).toEqual(levels.map(() => undefined))
    expect(Object.isFrozen(silentLogger)).toBe(true)
  })
})

describe('loggerOf', () => {
  it('prefixes each line with its name, and passes details only if there are any', () => {
    const lines: unknown[][] = []
    const write = (...line: unknown[]): void => void lines.push(line)
    const logger = loggerOf({ info: write, error: write }, 'member 2')
    const error = new Error('no space left')

    logger.info('follower in term 3')
    logger.error('this server stops', error)

    expect(lines).toEqual([['member 2: follower in term 3'], ['member 2: this server stops', error]])
  })

  it('skips methods that the target lacks, as Nest has no info and winston no trace', () => {
    const logger = loggerOf({}, 'member 2')

    for (const level of levels) expect(() => logger[level]('a line', new Error('why'))).not.toThrow()
  })

  it('ignores errors and rejections of the logger itself', async () => {
    const broken = {
      warn: () => {
        throw new Error('the pipe is closed')
      },
      error: () => Promise.reject(new Error('the disk is full')),
    }
    const logger = loggerOf(broken, '')

    expect(() => logger.warn('a line')).not.toThrow()

    logger.error('a line')

    // A rejection that nobody handles would fail this test run.
    await new Promise((resolve) => setImmediate(resolve))
  })

  it('gives pino the error first, which it would drop after the message', () => {
    const lines: unknown[][] = []
    const pino = { bindings: () => ({}), error: (...line: unknown[]) => void lines.push(line) }
    const error = new Error('no space left')
    const logger = loggerOf(pino, 'member 2')

    logger.error('this server stops', error)
    logger.error('this server stops', 'no space left')
    logger.error('this server stops')

    expect(lines).toEqual([
      [{ err: error }, 'member 2: this server stops'],
      [{ details: 'no space left' }, 'member 2: this server stops'],
      ['member 2: this server stops'],
    ])
  })

  it('prints the time with console, and does not treat console.trace as a level', () => {
    const info = vi.spyOn(console, 'info').mockImplementation(() => {})
    const trace = vi.spyOn(console, 'trace').mockImplementation(() => {})
    onTestFinished(() => {
      info.mockRestore()
      trace.mockRestore()
    })
    const logger = loggerOf(console, 'member 2')

    logger.info('follower in term 3')
    logger.trace('a step')

    expect(info).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(/^\d{4}-\d\d-\d\dT\S+Z member 2: follower in term 3$/))
    expect(trace).not.toHaveBeenCalled()
  })

  it('leaves a logger alone that has a name', () => {
    const named = loggerOf({}, 'member 2')

    expect(loggerOf(named, 'client')).toBe(named)
  })
})
