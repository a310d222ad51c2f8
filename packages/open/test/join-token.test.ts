import { inspect } from 'node:util'
import { describe, expect, it } from 'vitest'
import { decodeJoinToken, encodeJoinToken } from '../src/environment/join-token.ts'
import { readSettings } from '../src/environment/settings.ts'

const clusterId = '3f9c0b1e5a7d4c2e8b6a1d0f9e7c5b3a'
const secrets = ['the first of two secrets', 'the second, with a comma']

const members = [
  { id: 1, host: 'box1', port: 5001 },
  { id: 4, host: 'fd00::4', port: 6001 },
]

const token = encodeJoinToken(clusterId, members, secrets)

function errorOf(work: () => unknown): unknown {
  try {
    return void work()
  } catch (error) {
    return error
  }
}

describe('a join token', () => {
  it('holds the addresses, the cluster id and the secrets, in characters that need no quoting', () => {
    expect(token).toMatch(/^copycat_[\w-]+$/)
    const addresses = members.map(({ host, port }) => ({ host, port }))
    expect(decodeJoinToken(token, 'join')).toEqual({ clusterId, addresses, secrets })
  })

  it('survives being wrapped over several lines', () => {
    expect(decodeJoinToken(` ${token.replace(/.{40}/g, '$&\r\n')}\n`, 'join')).toEqual(decodeJoinToken(token, 'join'))
  })

  it('is rejected if any character is changed or its end is missing, and the error does not quote it', () => {
    const damaged = Array.from(token, (character, at) => [
      token.slice(0, at),
      token.slice(0, at) + (character === 'a' ? 'b' : 'a') + token.slice(at + 1),
    ])
    for (const text of damaged.flat()) {
      const error = errorOf(() => decodeJoinToken(text, 'join'))
      expect(error).toMatchObject({ code: 'COPYCAT_INVALID_TOKEN' })
      expect(inspect(error)).not.toMatch(/copycat_W|first of two/)
    }
  })

  it.each(['COPYCAT_ADDRESS', 'COPYCAT_SECRET', 'COPYCAT_MEMBERS', 'COPYCAT_RESTORE'])('is rejected and hidden in %s', (name) => {
    const error = errorOf(() => readSettings({}, { [name]: token }))

    expect(error).toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: name })
    expect(inspect(error)).not.toContain(token.slice(0, 20))
  })
})
