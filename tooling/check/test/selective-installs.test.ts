import { readFileSync } from 'node:fs'
import path from 'node:path'
import { publishedFolders } from '@copycat-tooling/release'
import { expect, it } from 'vitest'
import { exampleOf, hasExample, lonePackages, readmeInstall, selectiveInstalls } from '../src/selective-installs.ts'

const read = (file: string): string => readFileSync(new URL(`../../../packages/${file}`, import.meta.url), 'utf8')
const packagesIn = (text: string): string[] => Array.from(text.matchAll(/@copycat\/([\w.-]+)/g), (match) => match[1]!)

const table = /^\| Your program \| Install \|\n.*\n((?:\|.*\n)+)/m.exec(read('docs/manual/introduction/packages.md'))![1]!
const rows = Array.from(table.matchAll(/^\| (.*) \| (.*) \|$/gm), (match) => [match[1]!, match[2]!] as const)

it("each row of the manual's table of installs has an entry in src/selective-installs.ts", () => {
  expect(selectiveInstalls.flatMap(({ row }) => row ?? [])).toEqual(rows.map(([row]) => row))
})

it.each(rows)('a program that %s is tried with exactly the packages of its row', (row, cell) => {
  const { packages } = selectiveInstalls.find((install) => install.row === row)!
  const isFreeChoice = (folder: string): boolean =>
    (folder.startsWith('transport-') && cell.includes('a transport'))
    || (folder.startsWith('resources-') && cell.includes('the resources'))

  expect(packages.filter((folder) => !isFreeChoice(folder))).toEqual(packagesIn(cell))
})

it.each(selectiveInstalls)('the example of $readme imports only $packages', ({ packages, readme, containing }) => {
  expect(packages).toEqual(expect.arrayContaining(packagesIn(exampleOf(read(`${readme}/README.md`), containing).code)))
})

const root = path.resolve(import.meta.dirname, '../../..')
const folders = publishedFolders(root).filter((folder) => hasExample(read(`${folder}/README.md`)))

it.each(folders)('the README of %s installs every package that its first example imports', (folder) => {
  const readme = read(`${folder}/README.md`)
  const { packages, libraries = [] } = readmeInstall(folder, readme)
  const installed = [...packages.map((name) => `@copycat/${name}`), ...libraries]

  for (const [, name] of exampleOf(readme).code.matchAll(/ from '(?!node:)((?:@[^/]+\/)?[^/']+)/g))
    expect(installed).toContain(name)
})

it.each(lonePackages)('the README of %s shows it alone, in an example that is read at a glance', (folder) => {
  const readme = read(`${folder}/README.md`)

  expect(readmeInstall(folder, readme).packages).toEqual([folder])
  expect(exampleOf(readme).code.trimEnd().split('\n').length).toBeLessThan(15)
})
