import { readFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { brokenLinks } from '../src/site/broken-links.ts'
import { readPages } from '../src/site/pages.ts'
import type { Page } from '../src/site/pages.ts'

const root = path.resolve(import.meta.dirname, '../../..')

describe('links between pages', () => {
  it('lead to files and headings that exist', () => {
    const pages = readPages(root)
    expect(pages.length).toBeGreaterThan(50)

    const text = readFileSync(path.join(root, 'README.md'), 'utf8')
    const readme: Page = { file: 'README.md', sitePath: '', title: 'Copycat', order: 0, text }
    expect(brokenLinks(root, [...pages, readme])).toEqual([])
  })

  it('are reported when their file or heading is missing', () => {
    const page: Page = {
      file: 'SECURITY.md',
      sitePath: 'security.md',
      title: 'Planted',
      order: 1,
      text: '# A `b`\n[1](#a-b) [2](#c) [3](README.md) [4](none.md) [5](https://example.org)\n```ts\nx[0](none)\n```\n',
    }
    expect(brokenLinks(root, [page])).toEqual(['SECURITY.md: #c', 'SECURITY.md: none.md'])
  })
})
