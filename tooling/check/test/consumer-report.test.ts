import { describe, expect, it } from 'vitest'
import { ConsumerReport, Skipped } from '../src/consumer-report.ts'

describe('ConsumerReport', () => {
  it('goes on after a failure, and names the reason of each consumer that did not pass', async () => {
    const lines: string[] = []
    const report = new ConsumerReport('', (line) => lines.push(line))

    await report.try('Jest', () => Promise.reject(new Error('no test')))
    await report.try('Deno', () => {
      throw new Skipped('cannot be installed')
    })
    await report.try('Vite', () => undefined)

    expect(report.end()).toBe(false)
    expect(lines).toEqual([
      'FAILED   Jest: no test',
      'skipped  Deno: cannot be installed',
      expect.stringMatching(/^passed {3}Vite \(\d/),
      '1 consumers passed, 1 failed, 1 skipped',
    ])
  })

  it('tries only the chosen consumers, and does not pass without any', async () => {
    const report = new ConsumerReport('vite', () => undefined)
    let tried = ''

    await report.try('Vite, browser', () => (tried += 'Vite'))
    await report.try('Jest', () => (tried += 'Jest'))

    expect(tried).toBe('Vite')
    expect(report.end()).toBe(true)
    expect(new ConsumerReport('none', () => undefined).end()).toBe(false)
  })
})
