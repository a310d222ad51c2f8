import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it } from 'vitest'
import { moduleUrl, threadModule } from '../../src/thread/thread-module.ts'

const newPath = temporaryFiles()

/** A folder with these files, all empty. */
function folderWith(...files: readonly string[]): string {
  const folder = newPath()
  for (const file of files) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true })
    writeFileSync(path.join(folder, file), file.endsWith('package.json') ? '{"exports":{"./own-thread":"./thread.js"}}' : '')
  }

  return folder
}

const installed = ['node_modules/one/package.json', 'node_modules/one/thread.js']

describe('threadModule', () => {
  it.each([
    ['the file with the same ending beside the caller', ['own-thread.js', 'own-thread.cjs', ...installed], 'own-thread.cjs'],
    ['the .js file that a bundler has written', ['own-thread.js', ...installed], 'own-thread.js'],
    ['the installed package', installed, 'node_modules/one/thread.js'],
  ])('finds %s', (_what, files, found) => {
    const folder = folderWith('app.cjs', ...files)
    const expected = pathToFileURL(path.join(folder, found)).href

    expect(threadModule('one/own-thread', path.join(folder, 'app.cjs'))).toBe(expected)
    expect(threadModule('one/own-thread', pathToFileURL(path.join(folder, 'app.cjs')).href)).toBe(expected)
  })

  it('says how a bundle gets the module when there is none', () => {
    const file = path.join(folderWith('app.js'), 'app.js')
    expect(() => threadModule('one/own-thread', file)).toThrow('add the entry point one/own-thread to the bundle')
  })
})

describe('moduleUrl', () => {
  it.each([
    [new URL('file:///a/b.js'), 'file:///a/b.js'],
    ['file:///a/b.js', 'file:///a/b.js'],
    process.platform === 'win32' ? ['C:\\a\\b c.js', 'file:///C:/a/b%20c.js'] : ['/a/b c.js', 'file:///a/b%20c.js'],
  ])('takes the URLs and paths that Node.js gives: %s', (module, url) => {
    expect(moduleUrl(module, 'module')).toBe(url)
  })

  it.each(['one', './one.js'])('rejects a relative reference: %s', (module) => {
    expect(() => moduleUrl(module, 'module')).toThrow('must be a URL or an absolute path')
  })
})
