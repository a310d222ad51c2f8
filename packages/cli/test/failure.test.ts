import { StorageCorruptionError } from '@copycat/storage'
import { expect, it } from 'vitest'
import { failureText } from '../src/failure.ts'

it('adds the general advice for corrupt files only if the error has none of its own', () => {
  const textFor = (problem: string): string => failureText(new StorageCorruptionError('meta', 0, 0, problem))

  expect(textFor('it is missing')).toContain('restart it')
  expect(textFor('it is missing; if a majority is running, follow "Lost disk"')).not.toContain('restart it')
})
