import { Package } from '@arethetypeswrong/core'
import { expect, it } from 'vitest'
import { unreachedDeclarations } from '../src/unreached-declarations.ts'

it('finds the declarations that no entry point reaches, also through others', () => {
  const files = {
    'package.json': JSON.stringify({
      exports: { '.': { require: { types: './dist/index.d.cts' }, types: './dist/index.d.ts' } },
    }),
    'dist/index.d.ts': "export { A } from './a.js'",
    'dist/a.d.ts': "import './b.js'",
    'dist/b.d.ts': '',
    'dist/index.d.cts': "export type B = import('./b.cjs').B",
    'dist/b.d.cts': '',
    'dist/a.d.cts': "import './c.cjs'",
    'dist/c.d.cts': '',
  }
  const packed = Object.entries(files).map(([name, text]) => [`/node_modules/x/${name}`, text] as const)

  expect(unreachedDeclarations(new Package(Object.fromEntries(packed), 'x', '1.0.0'))).toEqual([
    '/node_modules/x/dist/a.d.cts',
    '/node_modules/x/dist/c.d.cts',
  ])
})
