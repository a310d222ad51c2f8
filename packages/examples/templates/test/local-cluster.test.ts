import path from 'node:path'
import { findLocalDirectory } from '@copycat/open/internal'
import { expect, it } from 'vitest'

const clusterOf = (example: string): string => findLocalDirectory(path.resolve(import.meta.dirname, '../..', example))

it('the Next.js template and the Express recipe have different clusters, because their /visits have different types', () => {
  expect(clusterOf('templates/nextjs')).not.toBe(clusterOf('recipes/express'))
})
