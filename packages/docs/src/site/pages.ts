import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'

/** A Markdown file that is a page of the site. */
export interface Page {
  /** Path from the root of the repository, with `/` between its parts. */
  readonly file: string
  /** Path in the site, such as `api/index.md`. */
  readonly sitePath: string
  readonly title: string
  /** Place within its chapter. Pages without one come last, by title. */
  readonly order: number
  readonly text: string
}

/** Where files of the repository are in the site. The first pattern that matches counts. */
const places: readonly (readonly [RegExp, string])[] = [
  [/^packages\/docs\/(?:manual|(reference))\/(.+\.md)$/, '$1/$2'],
  [/^tooling\/docs\/design\/README\.md$/, 'contributing/design/index.md'],
  [/^tooling\/docs\/(design\/[^/]+\.md|[^/]+\.md)$/, 'contributing/$1'],
  [/^packages\/docs\/glossary\.md$/, 'contributing/glossary.md'],
  [/^packages\/examples\/templates\/README\.md$/, 'operations/templates.md'],
  [/^packages\/(?!docs\/|examples\/)([^/]+)\/README\.md$/, 'packages/$1.md'],
  [/^CONTRIBUTING\.md$/, 'contributing/index.md'],
  [/^CHANGELOG\.md$/, 'operations/changelog.md'],
  [/^SECURITY\.md$/, 'operations/security-policy.md'],
]

/** Patterns of Markdown files that are not pages, for vitepress. */
export const otherFiles: string[] = [
  '!(CHANGELOG|CONTRIBUTING|SECURITY).md',
  'packages/README.md',
  'packages/!(docs)/!(README).md',
  'packages/!(docs|examples)/*/**',
  'packages/{docs,examples}/README.md',
  'packages/docs/!(manual|reference)/**/*.md',
  'packages/examples/!(templates)/**',
  'tooling/!(docs)/**',
]

/** Path in the site of a file of the repository, if it is a page. Both paths end in `.md`. */
export function sitePath(file: string): string | undefined {
  const place = places.find(([pattern]) => pattern.test(file))
  return place === undefined ? undefined : file.replace(place[0], place[1]).replace(/^\//, '')
}

/** The folders of the published packages, the lowest layer first. */
export function publishedFolders(root: string): string[] {
  return Object.keys(JSON.parse(readFileSync(path.join(root, 'tooling/tidy/map.json'), 'utf8')) as object)
}

/** Reads all pages of the repository at `root`. */
export function readPages(root: string): Page[] {
  const packages = publishedFolders(root).map((name) => `packages/${name}/README.md`)
  const docs = ['packages/docs/manual', 'packages/docs/reference', 'tooling/docs'].flatMap((folder) =>
    markdownFiles(root, folder),
  )

  return [
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'SECURITY.md',
    'packages/examples/templates/README.md',
    'packages/docs/glossary.md',
    ...packages,
    ...docs,
  ]
    .filter((file) => existsSync(path.join(root, file)))
    .map((file) => pageOf(file, readFileSync(path.join(root, file), 'utf8')))
}

function pageOf(file: string, text: string): Page {
  const [frontmatter = ''] = /^---\n[^]*?\n---\n/.exec(text) ?? []
  const title = /^title: *(.+)$/m.exec(frontmatter)?.[1] ?? /^# +(.+)$/m.exec(text)?.[1] ?? file
  const order = Number(/^order: *(\d+)$/m.exec(frontmatter)?.[1] ?? Infinity)
  return { file, sitePath: sitePath(file)!, title: title.replaceAll(/[`'"]| \{#.*\}/g, ''), order, text }
}

/** The Markdown files of a folder. Includes those of its subfolders. */
function markdownFiles(root: string, folder: string): string[] {
  const directory = path.join(root, folder)
  if (!existsSync(directory)) return []
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => path.posix.join(folder, name.split(path.sep).join('/')))
}
