import { expect, it } from 'vitest'
import { formatAddress, isSameAddress, parseAddress } from '../src/member.ts'

it.each([
  ['db', 'db', 5001],
  ['db:65535', 'db', 65_535],
  ['[::1]', '::1', 5001],
  ['[::1]:80', '::1', 80],
  [{ host: 'db' }, 'db', 5001],
  [{ host: 'db', port: 0 }, 'db', 0],
])('the address %j has the host %s and the port %i, also after it was formatted', (address, host, port) => {
  expect(parseAddress(address)).toEqual({ host, port })
  expect(parseAddress(formatAddress({ host, port }))).toEqual({ host, port })
})

it.each(['', ':80', 'db:', 'db:65536', '::1', 'tcp://db:80', '5001', '5001:5001', { host: 'db', port: -1 }])(
  'the address %j is rejected with the name of its option',
  (address) => {
    expect(() => parseAddress(address, 'listen')).toThrow(expect.objectContaining({ option: 'listen' }))
  },
)

it('compares hosts without their case, as DNS does', () => {
  expect(isSameAddress(parseAddress('Box1:5001'), parseAddress('box1'))).toBe(true)
  expect(isSameAddress(parseAddress('box1:5002'), parseAddress('box1'))).toBe(false)
})
