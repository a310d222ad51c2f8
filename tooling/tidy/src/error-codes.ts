import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { TextFile, Workspace } from './workspace.ts'

const docstring = /\/\*\*[^]*?\*\//g
const codeLiteral = /'(COPYCAT_[A-Z_]+)'/g
const documentedCode = /`(COPYCAT_[A-Z_]+)`/g
const anyCode = /(COPYCAT_[A-Z_]+)/g

/**
 * Checks that each code in a package's `errors.ts` is named in one of its docstrings, from which the API reference is made, and
 * that no docstring names a code that no package has.
 */
export function checkErrorCodes({ packages }: Workspace): Finding[] {
  const existing = new Set(packages.flatMap(({ sources }) => sources.flatMap((file) => capturesOf(anyCode, codeOf(file)))))

  return packages.flatMap(({ sources }) => {
    const documented = new Set(sources.flatMap(documentedIn))

    return sources.flatMap((file) => {
      const defined = file.path.endsWith('/errors.ts') ? capturesOf(codeLiteral, codeOf(file)) : []
      const missing = [...new Set(defined).difference(documented)]
      const stale = [...new Set(documentedIn(file)).difference(existing)]

      return [
        ...missing.map((code) => fault(file.path, `no docstring of this package names ${code}`)),
        ...stale.map((code) => fault(file.path, `a docstring names ${code}, which doesn't exist`)),
      ]
    })
  })
}

function codeOf({ text }: TextFile): string {
  return text.replaceAll(docstring, '')
}

function documentedIn({ text }: TextFile): string[] {
  return capturesOf(documentedCode, text.match(docstring)?.join('\n') ?? '')
}

function capturesOf(pattern: RegExp, text: string): string[] {
  return Array.from(text.matchAll(pattern), (match) => match[1]!)
}
