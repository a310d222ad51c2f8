import { findPrivateField } from '@copycat/serializer/internal'

const assignmentOperator = String.raw`(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^])?=(?![=>])`

/** The start of a function, a string or a regular expression. tsx wraps each function in `__name`. */
const constantStart = /^(?:(?:\([^()]*\)|[\w$]+)\s*=>|function\b|__name\(|[\w$.#]+\.bind\(|["/])/

/** A whole expression of numbers and names, such as `5 * minute`. */
const arithmetic = /^(?!this\b)[-+*/! \w$.]+\s*(?:[;}\r\n]|$)/

/**
 * Finds a `#private` field in which a class may keep data. Those that it only sets to a constant or a function in their
 * declaration, or to a parameter of its constructor or of `configure`, such as the executor, hold none.
 */
export function findPrivateData(type: unknown): string | undefined {
  return findPrivateField(type, (name, code) => {
    const field = `${RegExp.escape(name)}(?![\\w$])`
    const matches = (pattern: string): string[] => Array.from(code.matchAll(new RegExp(pattern, 'g')), (match) => match[1] ?? '')

    const parameters = matches(String.raw`\b(?:constructor|configure)\s*\(([^)]*)\)\s*\{`)
      .join()
      .split(/[^\w$]+/)
    const isParameter = (value: string): boolean => parameters.includes(/^=\s*([\w$]+)[\w$.]*\s*$/.exec(value)?.[1] ?? ' ')

    // A name may stand for an object, which is then changed through the field. Compilers call a function with `.call`.
    const isUsedAsObject = matches(String.raw`\.${field}\s*(?:\??\.(?!call\()|\[)`).length > 0
    const isConstant = (value: string): boolean =>
      constantStart.test(value) || (arithmetic.test(value) && (!isUsedAsObject || /^(?:[-\d]|null\b|undefined\b)/.test(value)))

    const initializers = matches(String.raw`(?<!\.)${field}\s*=\s*(?=([^]{0,200}))`)
    const changes = matches(String.raw`\.${field}\s*(\+\+|--|${assignmentOperator}[^;,}\r\n]*)|(?:\+\+|--)\s*[\w$]+\.${field}`)
    return !initializers.every(isConstant) || !changes.every(isParameter) || changes.length > 1
  })
}
