import { describe, expect, it } from 'vitest'
import type { Page } from '../src/site/pages.ts'
import { sideBar } from '../src/site/side-bar.ts'

const page = (sitePath: string, order: number): Page => ({ file: '', sitePath, title: `title of ${sitePath}`, order, text: '' })

describe('sideBar', () => {
  it('has a group for each chapter with pages, in the order of the chapters and of their pages', () => {
    const pages = [
      page('api/b.md', 1),
      page('api/a.md', 2),
      page('api/index.md', 0),
      page('io/index.md', 1),
      page('other/x.md', 1),
    ]

    expect(sideBar(pages, ['io', 'api', 'none'])).toEqual([
      { text: 'title of io/index.md', link: '/io/', collapsed: true, items: [] },
      {
        text: 'title of api/index.md',
        link: '/api/',
        collapsed: true,
        items: [
          { text: 'title of api/b.md', link: '/api/b' },
          { text: 'title of api/a.md', link: '/api/a' },
        ],
      },
    ])
  })
})
