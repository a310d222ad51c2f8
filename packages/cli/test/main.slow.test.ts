import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'

it('starts on a runtime without a compile cache, such as Deno', () => {
  const preload = `
    import module from 'node:module'
    delete module.enableCompileCache
    module.syncBuiltinESMExports()`
  const flags = ['--conditions=@copycat/source', `--import=data:text/javascript,${encodeURIComponent(preload)}`]
  const main = join(import.meta.dirname, '../src/main.ts')

  expect(execFileSync(process.execPath, [...flags, main, '--version'], { encoding: 'utf8' })).toMatch(/^\d+\.\d+\.\d+/)
})
