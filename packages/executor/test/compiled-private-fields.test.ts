import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { findPrivateData } from '../src/state/private-data.ts'

/** How each compiler writes the declaration, a read and an assignment of the field `#last`. */
const compilers = {
  TypeScript: [
    '_last.set(this, VALUE)',
    '__classPrivateFieldGet(this, _last, "f")',
    '__classPrivateFieldSet(this, _last, VALUE, "f")',
  ],
  esbuild: ['__privateAdd(this, _last, VALUE)', '__privateGet(this, _last)', '__privateSet(this, _last, VALUE)'],
  Babel: [
    '_classPrivateFieldInitSpec(this, _last, VALUE)',
    '_classPrivateFieldGet(_last, this)',
    '_classPrivateFieldSet(_last, this, VALUE)',
  ],
  SWC: [
    '_class_private_field_init(this, _last, { writable: true, value: VALUE })',
    '_class_private_field_get(this, _last)',
    '_class_private_field_set(this, _last, VALUE)',
  ],
} as const

describe.each(Object.entries(compilers))('a field that %s has compiled', (_, [declaration, read, assignment]) => {
  const find = (initial: string, body: string) =>
    findPrivateData(
      runInNewContext(`(class { constructor() { ${declaration.replace('VALUE', initial)}; } configure(executor) { ${body}; } })`),
    )
  const assign = (value: string) => assignment.replace('VALUE', value)

  it('holds data if it counts', () => {
    expect(find('0', `executor.register(Take, () => ${assign(`${read} + 1`)})`)).toBe('#last')
  })

  it('holds data if it is a collection', () => {
    expect(find('new Map()', `${read}.set(1, 2)`)).toBe('#last')
  })

  it('holds none if it is the executor or a constant', () => {
    expect(find('void 0', `${assign('executor')}; ${read}.register(Take)`)).toBeUndefined()
    expect(find('5 * minute', `executor.schedule(${read}, new Take())`)).toBeUndefined()
  })

  it('holds none if it is a function that is only called', () => {
    expect(find('Math.round', `executor.register(Take, () => ${read}.call(this, 1.5))`)).toBeUndefined()
  })
})

it.each(['_M_instances', '_M$1_instances', '_instances'])('%s, by which esbuild finds private methods, is no field', (set) => {
  const code = `(class { constructor() { __privateAdd(this, ${set}); } set(n) { __privateSet(this, ${set}, n, a_set); } })`

  expect(findPrivateData(runInNewContext(code))).toBeUndefined()
})

it.each([
  '_M_instances.set(this, new Map())',
  '__privateAdd(this, _M_instances, new Map())',
  '_classPrivateFieldInitSpec(this, _M_instances, new Map())',
])('%s declares a field', (call) => {
  const code = `(class { constructor() { ${call}; } add() { _classPrivateFieldGet(_M_instances, this).set(1, 2); } })`

  expect(findPrivateData(runInNewContext(code))).toBe('#M_instances')
})

it('a method that is named like a helper is none', () => {
  const code = '(class { _privateAdd(key, amount) {} _privateUpdate(key, amount) {} })'

  expect(findPrivateData(runInNewContext(code))).toBeUndefined()
})
