import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { versionOf } from '../src/tarballs.ts'

const root = path.resolve(import.meta.dirname, '../../..')

it('a minor change of one package gives all packages the next minor version', { timeout: 120_000 }, () => {
  const copy = mkdtempSync(path.join(tmpdir(), 'copycat-version-'))
  onTestFinished(() => rmSync(copy, { recursive: true }))
  const manifests = ['packages', 'tooling'].flatMap((group) =>
    readdirSync(path.join(root, group))
      .map((folder) => `${group}/${folder}/package.json`)
      .filter((file) => existsSync(path.join(root, file))),
  )
  mkdirSync(path.join(copy, '.changeset'))
  for (const file of [...manifests, 'package.json', 'pnpm-workspace.yaml', '.changeset/config.json', '.changeset/changelog.cjs'])
    cpSync(path.join(root, file), path.join(copy, file))
  writeFileSync(path.join(copy, '.changeset/change.md'), "---\n'@copycat/resources-jobs': minor\n---\n\nA change.\n")

  execFileSync(path.join(root, 'node_modules/.bin/changeset'), ['version'], { cwd: copy, stdio: 'pipe' })

  const [major, minor] = versionOf(root).split('.')
  expect(versionOf(copy)).toBe(`${major}.${Number(minor) + 1}.0`)
})
