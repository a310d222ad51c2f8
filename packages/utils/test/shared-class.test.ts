import { describe, expect, it } from 'vitest'
import { type InstanceTest, shareClass } from '../src/shared-class.ts'

/** The classes of one installed copy. */
function copy() {
  class Shape {
    static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'test.Shape')
  }

  class Circle extends Shape {
    static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'test.Circle')
  }

  class Own extends Shape {}
  return { Shape, Circle, Own }
}

describe('shareClass', () => {
  const first = copy()
  const second = copy()

  it('recognises the objects of another copy, and those of its subclasses', () => {
    expect(new first.Shape()).toBeInstanceOf(second.Shape)
    expect(new first.Circle()).toBeInstanceOf(second.Circle)
    expect(new first.Circle()).toBeInstanceOf(second.Shape)
    expect(new first.Own()).toBeInstanceOf(second.Shape)
  })

  it('keeps the parent and its subclasses apart', () => {
    expect(new first.Shape()).not.toBeInstanceOf(second.Circle)
    expect(new first.Own()).not.toBeInstanceOf(first.Circle)
  })

  it('leaves a subclass without a brand of its own to the prototypes', () => {
    expect(new first.Own()).toBeInstanceOf(first.Own)
    expect(new first.Own()).not.toBeInstanceOf(second.Own)
    expect(new first.Shape()).not.toBeInstanceOf(first.Own)
  })

  it.each([undefined, null, 'text', 1, {}, () => 1])('accepts no other value: %s', (value) => {
    expect(value instanceof first.Shape).toBe(false)
  })
})
