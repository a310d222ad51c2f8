import path from 'node:path'
import { drawOptions, profileNames } from '../src/simulator/index.ts'
import { describe, expect, it } from 'vitest'
import { allPoints, coveragePoints, pointsOf } from '../src/coverage-points.ts'
import { markedPlaces } from '../src/marked-places.ts'

const root = path.resolve(import.meta.dirname, '../../..')
const namesOf = (mark: 'buggify' | 'cover'): string[] => markedPlaces(root, mark).map(({ name }) => name)
const distinct = (names: readonly string[]): string[] => [...new Set(names)].sort()

describe('coverage points', () => {
  it('are those that product code marks, each in one place', () => {
    expect([...allPoints].sort()).toEqual(namesOf('cover').sort())
  })

  it('are required of every profile, except those that need corrupt disks where there are none', () => {
    for (const profile of profileNames) {
      const without = coveragePoints.filter((point) => !pointsOf(profile).includes(point))
      expect(without.length > 0, profile).toBe(
        [
          'overload',
          'transactions',
          'defined',
          'jobs',
          'bullmq',
          'quiet',
          'quotas',
          'listeners',
          'partial',
          'appliance',
          'expiry',
          'sick',
          'membership',
          'upgrade',
          'edits',
        ].includes(profile),
      )
    }
  })

  it('are named after their file or topic', () => {
    for (const name of allPoints) expect(name).toMatch(/^[a-z]+(-[a-z]+)*\.[a-z]+(-[a-z]+)*$/)
  })
})

describe('rare choices', () => {
  it('that a profile takes throughout a run exist', () => {
    const always = profileNames.flatMap((profile) => Array.from({ length: 50 }, (_, seed) => drawOptions(seed, profile).always))

    expect(distinct(always.flat()).length).toBeGreaterThan(2)
    expect(namesOf('buggify')).toEqual(expect.arrayContaining(distinct(always.flat())))
  })

  it('are named after their file', () => {
    const places = markedPlaces(root, 'buggify')

    expect(distinct(places.map(({ name }) => name)).length).toBeGreaterThanOrEqual(15)
    for (const { name, file } of places) expect(path.basename(file, '.ts')).toBe(name.split('.')[0])
  })
})
