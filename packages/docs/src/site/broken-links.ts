import { existsSync } from 'node:fs'
import path from 'node:path'
import { headingId, resolveLink } from './links.ts'
import type { Page } from './pages.ts'

/** Internal links of the pages that lead to no file or to no heading, as `page: link`. */
export function brokenLinks(root: string, pages: readonly Page[]): string[] {
  const headings = new Map(pages.map(({ file, text }) => [file, headingIds(text)]))
  return pages.flatMap(({ file, text }) =>
    linksOf(text)
      .filter((href) => !isSound(root, file, href, headings))
      .map((href) => `${file}: ${href}`),
  )
}

function isSound(root: string, from: string, href: string, headings: ReadonlyMap<string, ReadonlySet<string>>): boolean {
  if (/^[a-z]+:/.test(href)) return true

  // Only vitepress itself knows links from the root of the site, as the front page has them.
  const target = resolveLink(root, from, href)
  if (target === undefined) return false
  return target.hash === '' || (headings.get(target.file)?.has(target.hash) ?? existsSync(path.join(root, target.file)))
}

/** The targets of links and pictures. */
function linksOf(markdown: string): string[] {
  const prose = withoutCode(markdown).replaceAll(/`[^`\n]+`/g, '')
  return [...prose.matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1]!)
}

/** The ids of all headings: as `{#id}` says, or from the text. A second heading of the same text gets `-1` at its end. */
function headingIds(markdown: string): Set<string> {
  // Rows of tables in the API reference have ids too.
  const ids = new Set([...markdown.matchAll(/<a id="([^"]+)">/g)].map((match) => match[1]!))

  for (const [, heading] of withoutCode(markdown).matchAll(/^#{1,6} +(.+)$/gm)) {
    const id =
      /\{#(.+)\}$/.exec(heading!)?.[1] ?? headingId(heading!.replaceAll(/\]\([^)]*\)/g, '').replaceAll(/\\(?=[^\w\s])/g, ''))

    let unique = id
    for (let count = 1; ids.has(unique); count++) unique = `${id}-${count}`
    ids.add(unique)
  }

  return ids
}

function withoutCode(markdown: string): string {
  return markdown.replaceAll(/^( *)(`{3,}).*\n[^]*?^ *\2`*$/gm, '')
}
