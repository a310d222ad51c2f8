import { existsSync } from 'node:fs'
import path from 'node:path'
import type { MarkdownRenderer } from 'vitepress'
import { sitePath } from './pages.ts'

/** The id of a heading, as on GitHub: links are right there and in the site. */
export function headingId(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(/\s/g, '-')
}

/** What a link leads to: a file of the repository, or nothing. */
export interface LinkTarget {
  /** Path from the root. For a folder it is its first page. */
  readonly file: string
  readonly hash: string
}

/**
 * Resolves a link of the file `from`.
 * @returns nothing for links to other sites and to files that do not exist.
 */
export function resolveLink(root: string, from: string, href: string): LinkTarget | undefined {
  if (/^([a-z]+:|\/)/.test(href)) return undefined

  const [pathname = '', hash = ''] = href.split('#', 2)
  const file = pathname === '' ? from : path.posix.join(path.posix.dirname(from), decodeURI(pathname))

  const candidates = file.endsWith('.md') ? [file] : [`${file}/index.md`, `${file}/README.md`, file]
  const found = candidates.map((one) => path.posix.normalize(one)).find((one) => existsSync(path.join(root, one)))
  return found === undefined ? undefined : { file: found, hash }
}

/** What markdown-it knows of the page that it renders. */
interface Environment {
  readonly path?: string
  readonly realPath?: string
}

/**
 * Makes links between files of the repository into links between pages of the site. Links to files that the site does not have,
 * such as tests, become plain text. vitepress reports links that lead nowhere.
 */
export function siteLinks(markdown: MarkdownRenderer, root: string): void {
  markdown.core.ruler.push('site-links', (state) => {
    const { path: shown, realPath = shown } = state.env as Environment
    // Titles are rendered alone, without a page.
    if (realPath === undefined) return

    const from = path.relative(root, realPath).split(path.sep).join('/')
    for (const { children } of state.tokens) {
      let isText = false
      for (const token of children ?? []) {
        if (token.type === 'link_open') isText = !leadToPage(token, root, from)
        if (isText && token.type.startsWith('link_')) token.tag = 'span'
      }
    }
  })
}

/** The parts of a token of markdown-it that {@link leadToPage} uses. */
interface LinkToken {
  attrs: [string, string][] | null
  attrGet(name: string): string | null
  attrSet(name: string, value: string): void
}

/**
 * Lets a link lead to the page of its file.
 * @returns false if the site has no such page: the link has no target any more.
 */
function leadToPage(link: LinkToken, root: string, from: string): boolean {
  const href = link.attrGet('href') ?? ''
  // Links within the page stay as they are. The search finds the sections of a page by them.
  if (href.startsWith('#')) return true

  // Some pages include parts of the README of the root, with links from there.
  const target = resolveLink(root, from, href) ?? resolveLink(root, 'README.md', href)
  if (target === undefined) return true

  const page = sitePath(target.file)
  if (page === undefined) link.attrs = []
  else link.attrSet('href', `/${page}${target.hash === '' ? '' : `#${target.hash}`}`)
  return page !== undefined
}
