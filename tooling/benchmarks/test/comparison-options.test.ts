import { expect, it } from 'vitest'
import { parseOptions } from '../src/comparison/options.ts'

it('a line is chosen if --lines names it and --except does not', () => {
  const options = parseOptions(['--lines', 'writes,lock', '--except', '10 kB,syncs'])
  const titles = ['writes', 'writes of 10 kB', 'lock acquisitions', 'reads']

  expect(titles.filter((title) => options.isChosen(title))).toEqual(['writes', 'lock acquisitions'])
})

it.each([
  { args: ['--lines', 'nothing of the kind'], message: 'leave no line' },
  { args: ['--peers', 'etcd,consul'], message: "no peer named 'consul'" },
  { args: ['--figures', '0'], message: '--figures must be a positive integer' },
  { args: ['--against', 'tooling'], message: 'is no built checkout' },
])('$args is refused before any server starts', ({ args, message }) => {
  expect(() => parseOptions(args)).toThrow(message)
})
