import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it } from 'vitest'
import { editManifest, manifestIn, workspaceOf } from '../src/project-files.ts'

const newPath = temporaryFiles()
const bom = '\uFEFF'

/** A folder with these files, and with a project in `apps/shop`. */
function folderWith(files: Readonly<Record<string, string>>): { root: string; project: string } {
  const root = newPath()
  for (const [name, text] of Object.entries({ 'apps/shop/package.json': '{}', ...files })) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true })
    writeFileSync(path.join(root, name), text)
  }

  return { root, project: path.join(root, 'apps/shop') }
}

describe('a project', () => {
  it.each<[string, Record<string, string>]>([
    ['a package.json with a byte order mark', { 'package.json': `${bom}{ "workspaces": ["apps/*"] }\r\n` }],
    ["Yarn's object", { 'package.json': '{ "workspaces": { "packages": ["./apps/*/"] } }' }],
    ['a pnpm-workspace.yaml and no package.json', { 'pnpm-workspace.yaml': `${bom}packages:\r\n  - apps/**\r\n` }],
    ['a damaged neighbor', { 'pnpm-workspace.yaml': 'packages: [apps/*]', 'apps/blog/package.json': '{' }],
  ])('belongs to a workspace with %s', (_what, files) => {
    const { root, project } = folderWith(files)

    expect(workspaceOf(project)).toBe(root)
  })

  it('belongs to its workspace although it lists workspaces itself', () => {
    const manifest = JSON.stringify({ workspaces: ['sub/*'] })
    const { root, project } = folderWith({ 'pnpm-workspace.yaml': 'packages: [apps/*]', 'apps/shop/package.json': manifest })

    expect(workspaceOf(project)).toBe(root)
  })

  it.each<[string, Record<string, string>]>([
    ['a pnpm-workspace.yaml with only a comment', { 'pnpm-workspace.yaml': '# Nothing yet.\n' }],
    ['a workspace that excludes it', { 'pnpm-workspace.yaml': "packages: [apps/*, '!apps/shop']" }],
    ['an empty package.json', { 'package.json': '' }],
  ])('stands alone below %s', (_what, files) => {
    const { project } = folderWith(files)

    expect(workspaceOf(project)).toBe(project)
  })
})

describe('a package.json', () => {
  it('keeps its indentation and line ends', () => {
    const { root } = folderWith({ 'package.json': `${bom}{\r\n\t"name": "shop"\r\n}\r\n` })
    editManifest(root, (manifest) => (manifest.dependencies = {}))

    expect(readFileSync(path.join(root, 'package.json'), 'utf8')).toBe('{\r\n\t"name": "shop",\r\n\t"dependencies": {}\r\n}\r\n')
  })

  it('is named if it is damaged', () => {
    const { root } = folderWith({ 'package.json': '{ "name": "shop", }' })

    expect(() => manifestIn(root)).toThrow(`${path.join(root, 'package.json')} is not valid JSON`)
  })
})
