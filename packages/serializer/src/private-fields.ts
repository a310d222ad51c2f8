import { withPrivateFieldsRestored } from './compiled-private-fields.ts'

/** Comments and string literals, in which `#name` is only text. */
const commentsAndStrings = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[^]|[^`\\])*`/g

/** The declaration of a private instance field: not a use after a dot, not static, and not a method or an accessor. */
const declarations = /(?<!\.\s*|\bstatic\s*)#[\p{ID_Continue}$]+(?=[ \t]*[=;}\r\n])/gu

type FieldTest = (name: string, code: string) => boolean

/**
 * Finds a `#private` field that a class or one of its base classes declares and uses. No reflection shows such fields, so this
 * reads the source text, also if a compiler has turned the fields into `WeakMap`s.
 * @param counts gets each field with the source of its class, without comments and the text of strings.
 * @returns the name of the field, with its `#`.
 */
export function findPrivateField(type: unknown, counts: FieldTest = () => true): string | undefined {
  let current = type
  while (typeof current === 'function' && !countsReferences(current.prototype)) {
    const field = findInSource(Function.prototype.toString.call(current), counts)
    if (field !== undefined) return field

    current = Object.getPrototypeOf(current)
  }

  return undefined
}

function findInSource(source: string, counts: FieldTest): string | undefined {
  if (!/\.#|private/i.test(source)) return undefined

  const code = withPrivateFieldsRestored(source.replace(commentsAndStrings, withoutText))
  const isUsed = (name: string): boolean => source.includes(`.${name}`) || code.includes(`.${name}`)
  return code.match(declarations)?.find((name) => isUsed(name) && counts(name, code))
}

/** Drops a comment, and empties a string. The substitutions of a template stay, because they are code. */
function withoutText(token: string): string {
  if (token.startsWith('/')) return ''

  const substitutions = token.startsWith('`') ? token.match(/\$\{[^}]*\}/g) : null
  return `"${substitutions?.join('') ?? ''}"`
}

/** The private fields of a class such as `PooledObject` belong to the pool, and are no part of the value. */
function countsReferences(prototype: unknown): boolean {
  return ['acquire', 'release', 'references'].every((name) => Object.hasOwn(Object(prototype) as object, name))
}
