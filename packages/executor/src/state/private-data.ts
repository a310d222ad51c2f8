import { findPrivateField } from '@copycat/serializer/internal'

const assignmentOperator = String.raw`(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^])?=(?![=>])`

/** The start of a function, or a whole literal. Strings have been removed from the code. */
const constant = /^(?:(?:\([^()]*\)|[\w$]+)\s*=>|function\b|(?:[-+*/ \d_.en]*|true|false|![01]|null)\s*(?:[;}\r\n]|$))/

/**
 * Finds a `#private` field in which a class may keep data. Those that it only sets to a literal or a function in their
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

    const initializers = matches(String.raw`(?<!\.)${field}\s*=\s*(?=([^]{0,200}))`)
    const changes = matches(String.raw`\.${field}\s*(\+\+|--|${assignmentOperator}[^;,}\r\n]*)|(?:\+\+|--)\s*[\w$]+\.${field}`)
    return !initializers.every((value) => constant.test(value)) || !changes.every(isParameter) || changes.length > 1
  })
}
