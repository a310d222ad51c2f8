import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, describe, expect, it } from 'vitest'
import { Serializer } from '../src/index.ts'
import { ManifestTypeResolver } from '../src/manifest/index.ts'

const root = mkdtempSync(path.join(tmpdir(), 'copycat-manifest-'))

afterAll(() => rmSync(root, { recursive: true, force: true }))

function write(file: string, content: string | object): void {
  const place = path.join(root, file)
  mkdirSync(path.dirname(place), { recursive: true })
  writeFileSync(place, typeof content === 'string' ? content : JSON.stringify(content))
}

/** Does the same as `serializeWith({ id })`, without importing the package. */
const decorated = (name: string, id: number): string =>
  `export class ${name} { at = '${name}' }\n`
  + `Object.defineProperty(${name}, Symbol.for('copycat.serializeWith'), { value: { id: ${id} } })\n`

/** Reads an instance without fields that was written with this id. */
function classNameOf(serializer: Serializer, id: number): string {
  const bytes = Uint8Array.of(0xd4, 0x43, 0, 0x91, id)
  return serializer.readObject<object>(bytes).constructor.name
}

// The application has a type of its own, and one dependency that is not installed.
write('app/package.json', {
  type: 'module',
  name: 'app',
  dependencies: { shapes: '1', plain: '1', missing: '1' },
  optionalDependencies: { units: '1' },
  copycat: { types: ['./own.js'] },
})
write('app/own.js', decorated('Own', 1))
write('app/src/deep/main.js', '')

// A dependency with a decorated class and a resolver.
write('app/node_modules/shapes/package.json', {
  type: 'module',
  name: 'shapes',
  dependencies: { colors: '1' },
  copycat: { types: ['./types.js'] },
})
write(
  'app/node_modules/shapes/types.js',
  `${decorated('Circle', 2)}class Square {}
export const squares = { resolve: (serializer) => serializer.register(Square, 3) }
export const make = () => new Square()
`,
)

// Its own dependency is linked from a store, as pnpm does it.
write('store/colors/package.json', { type: 'module', name: 'colors', copycat: { types: ['./a.js', './b.js'] } })
write('store/colors/a.js', decorated('Red', 4))
write('store/colors/b.js', decorated('Blue', 5))
mkdirSync(path.join(root, 'app/node_modules/shapes/node_modules'), { recursive: true })
symlinkSync(path.join(root, 'store/colors'), path.join(root, 'app/node_modules/shapes/node_modules/colors'), 'junction')

// A dependency without types, whose dependencies are not searched.
write('app/node_modules/plain/package.json', { name: 'plain', dependencies: { hidden: '1' } })
write('app/node_modules/hidden/package.json', { name: 'hidden', copycat: { types: ['./missing.js'] } })

// An optional dependency that depends on the application in turn.
write('app/node_modules/units/package.json', {
  type: 'module',
  name: 'units',
  dependencies: { app: '1' },
  copycat: { types: ['./units.js'] },
})
write('app/node_modules/units/units.js', decorated('Meter', 6))

async function errorOfLoading(manifest: string | object, files: Readonly<Record<string, string>> = {}): Promise<unknown> {
  rmSync(path.join(root, 'broken'), { recursive: true, force: true })
  const folder = `broken/${crypto.randomUUID()}`
  write(`${folder}/package.json`, manifest)
  for (const [name, text] of Object.entries(files)) write(`${folder}/${name}`, text)

  return ManifestTypeResolver.load(path.join(root, folder)).then(
    () => undefined,
    (error: unknown) => error,
  )
}

describe('ManifestTypeResolver', () => {
  const mainModule = pathToFileURL(path.join(root, 'app/src/deep/main.js'))

  it.each([
    { form: 'URL', module: mainModule },
    { form: 'string', module: mainModule.href },
  ])('finds the packages with types from the $form of a module', async ({ module }) => {
    const resolver = await ManifestTypeResolver.load(module)

    expect(resolver.packages).toEqual(['app', 'colors', 'shapes', 'units'])
  })

  it('registers the types of the application, its dependencies, and their dependencies', async () => {
    const resolver = await ManifestTypeResolver.load(mainModule)

    const serializer = new Serializer().resolve(resolver)

    const names = [1, 2, 3, 4, 5, 6].map((id) => classNameOf(serializer, id))
    expect(names).toEqual(['Own', 'Circle', 'Square', 'Red', 'Blue', 'Meter'])

    const shapesModule = pathToFileURL(path.join(root, 'app/node_modules/shapes/types.js'))
    const shapes = (await import(shapesModule.href)) as { make: () => object }
    expect(serializer.copy(shapes.make())).toStrictEqual(shapes.make())
  })

  it('registers a type once that is exported twice', async () => {
    write('twice/package.json', { type: 'module', name: 'twice', copycat: { types: ['./types.js', './again.js'] } })
    write('twice/types.js', `${decorated('Point', 7)}export default Point\n`)
    write('twice/again.js', "export { Point } from './types.js'\n")
    const resolver = await ManifestTypeResolver.load(path.join(root, 'twice'))

    const serializer = new Serializer().resolve(resolver)

    expect(classNameOf(serializer, 7)).toBe('Point')
  })

  it('reads a package.json that begins with a byte order mark', async () => {
    write('marked/package.json', '\uFEFF{ "dependencies": { "points": "1" } }')
    write('marked/node_modules/points/package.json', '\uFEFF{ "type": "module", "copycat": { "types": ["./types.js"] } }')
    write('marked/node_modules/points/types.js', decorated('Point', 7))

    const resolver = await ManifestTypeResolver.load(path.join(root, 'marked'))

    expect(classNameOf(new Serializer().resolve(resolver), 7)).toBe('Point')
  })

  const listing = (types: unknown): object => ({ type: 'module', name: 'faulty', copycat: { types } })

  it.each([
    ['{', 'is not valid JSON'],
    ['null', 'is not an object'],
    [listing('./a.js'), 'copycat.types in the package.json of faulty must be a list'],
  ])('rejects the manifest %j', async (manifest, reason) => {
    const error = await errorOfLoading(manifest)

    expect(error).toMatchObject({ code: 'COPYCAT_REGISTRATION', message: expect.stringContaining(reason) })
  })

  it.each(['../outside.js', 'fs', './../up.js', '/etc/passwd'])('rejects %s, which is outside the package', async (entry) => {
    const error = await errorOfLoading(listing([entry]))

    expect(error).toMatchObject({ message: expect.stringContaining('is not a module of this package') })
  })

  it('names a module that cannot be loaded', async () => {
    const error = await errorOfLoading(listing(['./a.js']))

    expect(error).toMatchObject({ message: 'module ./a.js of package faulty cannot be loaded', cause: expect.any(Error) })
  })

  it('rejects a module that exports no types', async () => {
    const error = await errorOfLoading(listing(['./a.js']), { 'a.js': 'export const one = 1, two = null, three = class {}' })

    expect(error).toMatchObject({ message: expect.stringContaining('exports no class with serializeWith') })
  })

  it('finds nothing if nothing is listed', async () => {
    write('bare/package.json', { dependencies: { missing: '1' } })

    const resolver = await ManifestTypeResolver.load(path.join(root, 'bare'))

    expect(resolver.packages).toEqual([])
  })

  it('reports a missing manifest', async () => {
    await expect(ManifestTypeResolver.load(path.parse(root).root)).rejects.toThrow(/no package\.json/)
  })
})
