import { runInThisContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { Serializer } from '../src/index.ts'

/** From source text, so that no compiler changes the class. */
const classOf = (source: string): new () => object => runInThisContext(`(${source})`) as new () => object

describe('a class that is written by its fields', () => {
  it.each([
    'class A { #cents = 0; get cents() { return this.#cents } }',
    'class A {\n  #cents\n  constructor(cents) { this.#cents = cents } }',
    'class A{add(t){this.#cents+=t}#cents}',
    "class A { // it's money\n #cents = 0\n toString() { return `${this.#cents}` } }",
    'class A extends class { #cents = 0; get cents() { return this.#cents } } {}',
  ])('is rejected with a private field: %s', (source) => {
    expect(() => new Serializer().register(classOf(source))).toThrow('class A has the private field #cents, which would be lost')
  })

  it('is rejected if it inherits a private field', () => {
    class Account extends classOf('class { #cents = 0; get cents() { return this.#cents } }') {}
    expect(() => new Serializer().register(Account)).toThrow('class Account has the private field #cents')
  })

  it.each([
    'class A { #check() {} run() { this.#check() } }',
    'class A { get #sum() { return 1 } run() { return this.#sum } }',
    'class A { static #count = 0; constructor() { A.#count++ } }',
    'class A { color = "#fff;"; link = `a.#fff` /* #old = 1; this.#old */ }',
    'class A { #check() {} run(url) { this.#check(); return /#id=/.test(url) } }',
  ])('is accepted if no instance has one: %s', (source) => {
    expect(() => new Serializer().register(classOf(source))).not.toThrow()
  })

  it('may leave out its private fields on purpose', () => {
    const Cached = classOf('class A { text = "a"; #calls = 0; call() { return ++this.#calls } }')
    const serializer = new Serializer().register(Cached, { fields: ['text'], factory: () => new Cached() })

    const copy = serializer.copy(Object.assign(new Cached(), { text: 'b' })) as { text: string; call(): number }

    expect(copy.text).toBe('b')
    expect(copy.call()).toBe(1)
  })
})
