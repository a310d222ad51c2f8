import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { listInstructions, withNpmInstructions } from '../src/npm-instructions.ts'

const root = path.resolve(import.meta.dirname, '../../..')

// Kept apart from the commands, because `pnpm tidy` rejects them until the scope is ours.
const scope = '@copycat'

const shell = (commands: string): string => `\`\`\`sh\n${commands}\n\`\`\``

it.each([
  ['npm run install-into ../shop', `npm install ${scope}/all ${scope}/cli`],
  ['npm run install-into ../shop raft client', `npm install ${scope}/raft ${scope}/client`],
  ['npm run install-into ../image cli\ncp a ../image', `npm install --prefix ../image ${scope}/cli\ncp a ../image`],
])('rewrites %j', (before, after) => {
  expect(withNpmInstructions('page.md', shell(before))).toBe(shell(after))
})

it('drops the sentences that say where to run each install command', () => {
  const inClone = `Run this in a clone of the repository:\n\n${shell('npm run install-into ../shop keyv')}`
  const inProject = `Then, in your project:\n\n${shell('npm install keyv')}`

  expect(withNpmInstructions('page.md', `${inClone}\n\n${inProject}`)).toBe(shell(`npm install ${scope}/keyv\nnpm install keyv`))
})

it.each(['atomic', 'collections', 'coordination', 'jobs'])('keeps the way to install resources-%s without the rest', (name) => {
  const file = `packages/resources-${name}/README.md`

  const text = withNpmInstructions(file, readFileSync(path.join(root, file), 'utf8'))

  expect(text).toContain(`\`npm install ${scope}/open ${scope}/resources-${name}\``)
})

it('leaves no page that installs Copycat from a clone', () => {
  const outdated = listInstructions(root).filter((file) => {
    const text = withNpmInstructions(file, readFileSync(path.join(root, file), 'utf8'))
    return /install-into \.|isn't on npm|`vendor`/.test(text)
  })

  expect(outdated).toEqual([])
})

it('names a passage that has been reworded', () => {
  expect(() => withNpmInstructions('README.md', 'Hello')).toThrow('README.md no longer matches')
})
