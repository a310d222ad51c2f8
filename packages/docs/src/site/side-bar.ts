import type { DefaultTheme } from 'vitepress'
import type { Page } from './pages.ts'

/**
 * A group for each chapter that has pages. The title of its `index.md` is the title of the group.
 * @param chapters folders of the site. A folder within another one comes after it.
 */
export function sideBar(pages: readonly Page[], chapters: readonly string[]): DefaultTheme.SidebarItem[] {
  return chapters.flatMap((chapter) => {
    const inChapter = pages.filter((page) => chapterOf(page, chapters) === chapter).sort(byOrder)
    if (inChapter.length === 0) return []

    const first = inChapter.find(({ sitePath }) => sitePath === `${chapter}/index.md`)
    const items = inChapter.filter((page) => page !== first).map((page) => ({ text: page.title, link: linkTo(page) }))
    const group = first === undefined ? { text: 'Packages' } : { text: first.title, link: linkTo(first) }
    return [{ ...group, collapsed: chapters.length > 2, items }]
  })
}

function chapterOf({ sitePath }: Page, chapters: readonly string[]): string | undefined {
  return chapters.findLast((chapter) => sitePath.startsWith(`${chapter}/`))
}

function linkTo({ sitePath }: Page): string {
  return `/${sitePath.replace(/(index)?\.md$/, '')}`
}

function byOrder(a: Page, b: Page): number {
  if (a.order !== b.order) return a.order - b.order
  return a.sitePath < b.sitePath ? -1 : 1
}
