import { fault } from './finding.ts'
import type { Finding } from './finding.ts'
import type { TextFile, Workspace } from './workspace.ts'

// Written so that no pattern matches its own source.
const banned: readonly { readonly pattern: RegExp; readonly message: string }[] = [
  { pattern: /\b(TO[D]O|FIX[M]E|XX[X])\b/, message: 'marks unfinished work: finish it, or document the limitation' },
  { pattern: /(^|[\s'"`(=])\/(work|home|root|Users)[/]\w/, message: 'names a path of one machine' },
  { pattern: /\bregistry\.(npmjs|npmmirror|yarnpkg)[.]|\bartifact[o]ry\b|\/\/verdacc[i]o\b/, message: 'names a registry host' },
  {
    pattern: /\b(npx|(npm|pnpm|yarn) (install|i|add))( [\w@/.=-]+)* "?@copycat[/](?![\w-]+@git\+)/,
    message: 'installs a package that is not on npm, where somebody else could publish it: use `npm run install-into`',
  },
]

const shellLanguages: readonly string[] = ['sh', 'bash', 'zsh', 'shell', 'shellscript', 'console']

/** Finds markers of unfinished work, paths of one machine, hosts of registries, and install commands that cannot work. */
export function checkWording(workspace: Workspace): Finding[] {
  return workspace.files.flatMap(fileFindings)
}

/** Finds comments in the shell blocks of pages. By default, an interactive zsh takes them for arguments or commands. */
export function checkShellComments(workspace: Workspace): Finding[] {
  return workspace.files.filter(({ path }) => path.endsWith('.md')).flatMap(findShellComments)
}

function findShellComments({ path, text }: TextFile): Finding[] {
  const findings: Finding[] = []
  let isInShellBlock = false

  for (const [at, line] of text.split('\n').entries()) {
    const language = /^\s*```+\s*(\w*)/.exec(line)?.[1]
    if (language !== undefined) isInShellBlock = shellLanguages.includes(language)

    const withoutStrings = line.replace(/'[^']*'|"[^"]*"/g, 'text')
    if (isInShellBlock && /(^|[\s;])#/.test(withoutStrings))
      findings.push(fault(`${path}:${at + 1}`, 'has a comment, so it cannot be pasted into zsh: move the comment into the text'))
  }

  return findings
}

/** Checks that file names are in kebab-case, and finds names that say nothing. */
export function checkFileNames(workspace: Workspace): Finding[] {
  return workspace.files
    .filter((file) => /^(packages|tooling)\/.*\/(src|test)\/.*\.ts$/.test(file.path))
    .flatMap(({ path }) => {
      const name = path.split('/').at(-1)!
      if (/^(utils?|helpers?|misc|common)\.ts$/.test(name))
        return [fault(path, 'has a name that does not say what the file does')]
      return /^[a-z0-9.§-]+\.ts$/.test(name) ? [] : [fault(path, 'is not in kebab-case')]
    })
}

function fileFindings(file: TextFile): Finding[] {
  return file.text
    .split('\n')
    .flatMap((line, at) =>
      banned.filter(({ pattern }) => pattern.test(line)).map(({ message }) => fault(`${file.path}:${at + 1}`, message)),
    )
}
