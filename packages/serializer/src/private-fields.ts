/** Comments and string literals, in which `#name` is only text. */
const texts = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[^]|[^`\\])*`/g

/** The declaration of a private instance field: not a use after a dot, not static, and not a method or an accessor. */
const declarations = /(?<!\.\s*|\bstatic\s*)#[\p{ID_Continue}$]+(?=[ \t]*[=;}\r\n])/gu

/**
 * Finds a `#private` field that a class or one of its base classes declares and uses. No reflection shows such fields, so this
 * reads the source text, and misses fields that a compiler has turned into `WeakMap`s.
 * @returns the name of the field, with its `#`.
 */
export function findPrivateField(type: unknown): string | undefined {
  for (
    let current = type;
    typeof current === 'function' && !countsReferences(current.prototype);
    current = Object.getPrototypeOf(current)
  ) {
    const source = Function.prototype.toString.call(current)
    if (!source.includes('.#')) continue

    const field = source
      .replace(texts, '')
      .match(declarations)
      ?.find((name) => source.includes(`.${name}`))
    if (field !== undefined) return field
  }
  return undefined
}

/** The private fields of a class such as `PooledObject` belong to the pool, and are no part of the value. */
function countsReferences(prototype: unknown): boolean {
  return ['acquire', 'release', 'references'].every((name) => Object.hasOwn(Object(prototype) as object, name))
}
