import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import ts from 'typescript'

/** The `ts` blocks of a Markdown text. */
export function typescriptBlocks(markdown: string): string[] {
  return [...markdown.matchAll(/^```ts\n([^]*?)^```$/gm)].map((match) => match[1]!)
}

/**
 * Writes each `ts` block of a README to a file of its own.
 * @param directory is created. It has to be inside this package, which depends on all others: snippets import them by name.
 * @returns absolute paths of the files, in the order of the blocks.
 */
export function writeSnippets(directory: string, markdown: string): string[] {
  mkdirSync(directory, { recursive: true })
  return typescriptBlocks(markdown).map((text, index) => {
    const file = path.join(directory, `snippet-${index + 1}.ts`)

    // A block without imports would be a script, in which `await` is not allowed.
    writeFileSync(file, /^(import|export) /m.test(text) ? text : `${text}export {}\n`)
    return file
  })
}

/** Most users have `strict` and none of our stricter settings. These can hide a fault, as well as show one. */
const plainStrict: ts.CompilerOptions = {
  exactOptionalPropertyTypes: false,
  noUncheckedIndexedAccess: false,
  noPropertyAccessFromIndexSignature: false,
}

/**
 * Type-checks all snippets as one program, as users would.
 * @returns the compiler's messages by file, for each file that has any.
 */
export function typeCheck(root: string, files: readonly string[]): Map<string, string[]> {
  const program = ts.createProgram([...files], { ...compilerOptions(root), ...plainStrict })
  const messages = new Map<string, string[]>()

  for (const file of files) {
    const source = program.getSourceFile(file)!
    const diagnostics = [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)]
    if (diagnostics.length === 0) continue

    messages.set(
      file,
      diagnostics.map((one) => {
        const line = source.getLineAndCharacterOfPosition(one.start ?? 0).line + 1
        return `line ${line}: ${ts.flattenDiagnosticMessageText(one.messageText, ' ')}`
      }),
    )
  }

  return messages
}

/** The options of all packages, for files that are read and not published. */
export function compilerOptions(root: string): ts.CompilerOptions {
  const base = path.join(root, 'tooling/build-config/tsconfig.base.json')
  const { config } = ts.readConfigFile(base, (file) => ts.sys.readFile(file)) as { config: { compilerOptions: object } }
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root)
  const typeRoots = [path.join(root, 'node_modules/@types')]
  return { ...options, isolatedDeclarations: false, noUnusedLocals: false, declaration: false, typeRoots }
}

/** How a snippet ended. */
export interface SnippetRun {
  /** `undefined` when the snippet did not end by itself and was killed. */
  readonly exitCode: number | undefined
  readonly output: string
}

/** Runs a file in a process of its own, with the sources of all packages. The process is killed after `timeout` ms. */
export function runSnippet(root: string, file: string, timeout: number): Promise<SnippetRun> {
  const folder = mkdtempSync(path.join(tmpdir(), 'copycat-snippet-'))

  return new Promise((resolve, reject) => {
    const child = spawn(
      process.execPath,
      ['--import', import.meta.resolve('tsx'), '--conditions=@copycat/source', '--unhandled-rejections=strict', file],
      // A snippet of a README lies in a scratch folder. What it stores must go away with that folder.
      {
        cwd: file.includes('.readme-') ? path.dirname(file) : root,
        // With these, `openCopycat` runs a development cluster on disk, as for a user who has run `copycat dev`.
        env: { ...process.env, VITEST: 'true', COPYCAT_DATA_DIR: path.join(folder, 'data') },
        stdio: ['ignore', 'pipe', 'pipe'],
        timeout,
        killSignal: 'SIGKILL',
      },
    )

    child.on('close', () => rmSync(folder, { recursive: true, force: true }))

    let output = ''
    child.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString()
    })
    child.stderr.on('data', (chunk: Buffer) => {
      output += chunk.toString()
    })

    child.on('error', reject)
    child.on('close', (code) => resolve({ exitCode: code ?? undefined, output }))
  })
}
