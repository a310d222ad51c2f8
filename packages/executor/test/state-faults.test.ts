import { runInThisContext } from 'node:vm'
import { type Executor, StateMachine, VersionedMap } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { findStateFault } from '../src/index.ts'
import { findPrivateData } from '../src/state/private-data.ts'

class Empty extends StateMachine {
  readonly state: unknown = {}

  configure(_executor: Executor): void {}
}

function faultOf(createState: () => unknown): string | undefined {
  const create = (): StateMachine => Object.assign(new Empty(), { state: createState() })
  return findStateFault(create(), create())
}

describe('instances that share an object', () => {
  const initial = { items: [] }
  const frozen = Object.freeze({ items: [] })
  const limits = Object.freeze({ max: 3 })
  const rows = new VersionedMap()
  const date = new Date(0)

  it.each<[string, () => unknown]>([
    ['the state itself', () => initial],
    ['a shallow copy', () => ({ ...initial })],
    ['a value of a map', () => new Map([['items', initial.items]])],
    ['a part of a frozen object', () => ({ cart: frozen })],
    ['a VersionedMap', () => ({ rows })],
    ['a date', () => ({ date })],
  ])('are a fault: %s', (_, createState) => {
    expect(faultOf(createState)).toContain('share an object')
  })

  it.each<[string, () => unknown]>([
    ['a deep copy', () => structuredClone(initial)],
    ['a frozen constant', () => ({ items: [], limits })],
    ['a huge typed array of their own', () => ({ bits: new Uint8Array(128 * 1024 * 1024) })],
    ['a getter that throws', () => Object.defineProperty({}, 'bid', { enumerable: true, get: () => expect.unreachable() })],
  ])('are not mistaken for %s', (_, createState) => {
    expect(faultOf(createState)).toBeUndefined()
  })
})

describe('a private field', () => {
  // The source text is what is tested, so no compiler may touch it.
  const classWith = (body: string): unknown => runInThisContext(`(class { ${body} })`)

  it.each([
    '#x = 0; take() { return ++this.#x }',
    '#x = 0; take() { this.#x += 1 }',
    '#x; set(value) { this.#x = value }',
    '#x = new Map(); add(key) { this.#x.set(key, 1) }',
    '#x; constructor() { this.#x = [] }',
    '#x; configure(e) { e.register(A, () => { this.#x = e.schedule(1, b) }) }',
    '#x = 0; take() { return `T-${++this.#x}` }',
    '#x = ITEMS; add(item) { this.#x.push(item) }',
    '#x = this.state; get() { return this.#x }',
    "#name = 'a'\n#x = []\nadd(item) { this.#x.push(this.#name) }",
  ])('holds data in: %s', (body) => {
    expect(findPrivateData(classWith(body))).toBe('#x')
  })

  it.each([
    '#x; configure(executor) { this.#x = executor }',
    '#x;configure(e){this.#x=e.context,e.register(A,()=>this.#x.time)}',
    '#x; constructor(options = {}) { this.#x = options; }',
    '#x = 60 * 1000; isLate(age) { return this.#x <= age || this.#x === 0 }',
    "#x = 'text'; get() { return this.#x }",
    '#x = ({ operation }) => operation; configure(e) { e.register(A, this.#x) }',
    '#x() {} run() { this.#x() }',
    "#x = 'text'\nget() { return this.#x }",
    '#x = `${PREFIX}-`\nget() { return `${this.#x}1` }',
    '#x = 5 * limits.MINUTE; get() { return this.#x }',
    '#x = /^[a-z]+$/; check(name) { return this.#x.test(name) }',
    '#x = this.put.bind(this); configure(e) { e.register(A, this.#x) }',
    // This is how tsx compiles a function.
    '#x=__name(commit=>1,"#x");configure(e){e.register(A,this.#x)}',
  ])('holds none in: %s', (body) => {
    expect(findPrivateData(classWith(body))).toBeUndefined()
  })

  class Tickets extends Empty {
    #last = 0

    take(): number {
      return ++this.#last
    }
  }

  it('is a fault that says how to keep a cache', () => {
    expect(findStateFault(new Tickets(), new Tickets())).toMatch(/keeps data in #last.*privateFieldsAreCaches/)
  })

  it('is no fault in a class that declares its caches, or has its own snapshot', () => {
    class Caching extends Tickets {
      static readonly privateFieldsAreCaches = true
    }
    const saving = (): StateMachine => Object.assign(new Tickets(), { snapshot: () => [], install() {} })

    expect(findStateFault(new Caching(), new Caching())).toBeUndefined()
    expect(findStateFault(saving(), saving())).toBeUndefined()
  })
})
