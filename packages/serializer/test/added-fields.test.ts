import { expect, it } from 'vitest'
import { Serializer } from '../src/index.ts'

it('a value keeps its bytes after a field is added to its class', () => {
  class User {
    name = 'Ada'
  }

  const older = new Serializer().register(User, { fields: ['name'] })
  const newer = new Serializer().register(User, { fields: ['name', 'email'] })
  const stored = older.encode(new User())

  expect(newer.encode(newer.readObject(stored))).toEqual(stored)
})
