import { rmSync } from 'node:fs'
import path from 'node:path'
import { build } from 'vitepress'
import { publicModules, writeReference } from './reference.ts'

const docs = path.resolve(import.meta.dirname, '../..')
const root = path.resolve(docs, '../..')
const reference = path.join(docs, 'reference')

rmSync(reference, { recursive: true, force: true })
const modules = await writeReference(publicModules(root), root, reference)

const missing = modules.flatMap(({ name, missing: names }) => names.map((one) => `${one} of ${name}`))
if (missing.length > 0) throw new Error(`the API reference lacks ${missing.join(', ')}`)

const count = modules.reduce((sum, { exported }) => sum + exported.length, 0)
console.log(`The API reference has all ${count} exports of ${modules.length} modules.`)

// vitepress links vue into the package of the working directory. Pages of all packages have to find it there.
process.chdir(root)
// It fails when a link leads to no page.
await build(docs)
