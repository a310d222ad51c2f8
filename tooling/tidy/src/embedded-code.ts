import path from 'node:path'
import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { Workspace } from './workspace.ts'

/**
 * A mark in a page, and the block of code below it, if there is one already. The mark names a file, which the tests run, and
 * perhaps a region of it.
 */
const marked = /^<!-- code: ([^ #]+)(?:#([\w-]+))? -->\n(?:```[jt]s\n[^]*?^```\n)?/gm

/** Returns the text of a source file, by its path from the root. @throws {Error} when there is none. */
export type ReadSource = (path: string) => string

/** Checks that pages show code as it is in the files that they name. */
export function checkEmbeddedCode({ files }: Workspace): Finding[] {
  const texts = new Map(files.map(({ path: file, text }) => [file, text]))
  const read = (file: string): string => {
    const text = texts.get(file)
    if (text === undefined) throw new Error(`there is no file ${file}`)
    return text
  }

  return files
    .filter(({ path: file }) => file.endsWith('.md'))
    .flatMap(({ path: page, text }) => {
      try {
        return withCode(text, page, read) === text ? [] : [fault(page, 'its code is out of date: run `pnpm tidy --fix`')]
      } catch (error) {
        return [fault(page, (error as Error).message)]
      }
    })
}

/** Returns a page with the present code below each mark. @param page its path from the root. */
export function withCode(text: string, page: string, read: ReadSource): string {
  return text.replaceAll(marked, (_, file: string, region: string | undefined) => {
    const source = path.posix.join(path.posix.dirname(page), file)
    const name = region === undefined ? '' : `#${region}`
    const language = file.endsWith('.mjs') ? 'js' : 'ts'
    return `<!-- code: ${file}${name} -->\n\`\`\`${language}\n${regionOf(read(source), region, source)}\`\`\`\n`
  })
}

/** The lines of a region without their common indentation, or the whole file. */
function regionOf(source: string, region: string | undefined, file: string): string {
  const lines = source.trimEnd().split('\n')
  const selected = region === undefined ? lines : linesOfRegion(lines, region, file)

  const shown = selected.filter((line) => !/^\s*\/\/ #(end)?region /.test(line))
  const indentation = Math.min(...shown.filter((line) => line !== '').map((line) => line.search(/\S/)))
  return shown.map((line) => `${line.slice(indentation)}\n`).join('')
}

function linesOfRegion(lines: readonly string[], region: string, file: string): string[] {
  const begin = lines.findIndex((line) => line.trim() === `// #region ${region}`)
  const end = lines.findIndex((line) => line.trim() === `// #endregion ${region}`)
  if (begin === -1 || end < begin) throw new Error(`${file} has no region ${region}`)

  return lines.slice(begin + 1, end)
}
