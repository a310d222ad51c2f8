import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import * as all from '@copycat/all'
import { describe, expect, it, onTestFinished } from 'vitest'
import { publishedFolders } from '../src/site/pages.ts'
import { typeCheck, typescriptBlocks } from '../src/snippets.ts'

const root = path.resolve(import.meta.dirname, '../../..')

/** An example may use these names without declaring them, as well as the name that it documents. */
const commonNames = [...Object.keys(all), 'type Executor']
const copycatDeclaration = "declare const copycat: import('@copycat/all').CopycatInstance"

interface Example {
  readonly folder: string
  /** The class or function that it documents. */
  readonly name: string
  readonly code: string
}

function* findExamples(folder: string): Generator<Example> {
  const sources = path.join(root, 'packages', folder, 'src')
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
  const documentedExport = /^\/\*\*\n((?: \*(?: .*)?\n)+) \*\/\nexport (?:abstract |async )?(?:class|function) (\w+)/gm

  for (const file of files) {
    for (const [, comment, name] of readFileSync(path.join(sources, file), 'utf8').matchAll(documentedExport)) {
      const markdown = comment!.replace(/^ \* ?/gm, '')
      for (const code of typescriptBlocks(markdown)) yield { folder, name: name!, code }
    }
  }
}

/** The declarations come last, so that the compiler's line numbers are those of the example. */
function completeProgram({ folder, name, code }: Example): string {
  return [
    code,
    `import { ${name} } from '@copycat/${folder}'`,
    `import { ${commonNames.filter((other) => other !== name).join(', ')} } from '@copycat/all'`,
    code.includes('const copycat ') ? '' : copycatDeclaration,
  ].join('\n')
}

describe('The examples in docstrings', () => {
  const examples = publishedFolders(root).flatMap((folder) => [...findExamples(folder)])

  it('cover every resource class', () => {
    const resources = all.allResources.map(({ name }) => name)

    expect(examples.map(({ name }) => name)).toEqual(expect.arrayContaining(resources))
  })

  it('pass the type check', () => {
    const scratch = mkdtempSync(path.join(import.meta.dirname, '..', '.readme-'))
    onTestFinished(() => rmSync(scratch, { recursive: true }))

    const files = examples.map((example, at) => {
      const file = path.join(scratch, `${example.name}-${at}.ts`)
      writeFileSync(file, completeProgram(example))
      return file
    })

    expect(typeCheck(root, files)).toEqual(new Map())
  })
})
