/** The helpers of TypeScript, esbuild, Babel and SWC for `#private` fields, by what they do. */
const helperCall = /\b_+(?:classPrivateField|_private|class_private_field_)(get|set|add|init|wrapper|update)\w*(?:\._\)|\))?\(/i

/** TypeScript has no helper to declare a field. It calls `set` on the field's `WeakMap`. */
const declarationCall = /(?<![\w$.])_[\w$]+\.set\((?=this,)/

const anyCall = new RegExp(`${helperCall.source}|${declarationCall.source}`, 'gi')

/**
 * Turns what a compiler has made of `#private` fields, for a target before ES2022, back into their own syntax. That fails if the
 * helpers' names were minified, and misses the bodies of private methods, which are moved out of the class.
 * @param code without comments and the text of strings.
 */
export function withPrivateFieldsRestored(code: string): string {
  if (!helperCall.test(code)) return code

  // From the last call to the first, so that a nested call is restored before the one around it.
  return [...code.matchAll(anyCall)].reduceRight((text, { 0: callee, 1: action = 'init', index }) => {
    const { list, end } = argumentsAt(text, index + callee.length)
    const [first = '', second = '', value] = callee.endsWith('.set(') ? [callee.slice(0, -'.set('.length), ...list] : list

    // A field's `WeakMap` is named like the field, with a leading underscore. Babel passes it before the object.
    const [map, receiver] = second === 'this' ? [first, second] : [second, first]
    const restored = isBrand(map, code)
      ? 'undefined'
      : syntaxOf(action.toLowerCase(), receiver, `#${map.replace(/^_+/, '')}`, value)
    return text.slice(0, index) + restored + text.slice(end)
  }, code)
}

/** Private methods and accessors share one set of instances, which holds no data. Unlike a field, it has no value. */
function isBrand(map: string, code: string): boolean {
  const usesOfFields = [`${map}.set(this,`, `Get(this, ${map})`, ...['Add', 'Spec', 'init'].map((end) => `${end}(this, ${map},`)]
  return /_(instances|brand)\d*$/.test(map) && !usesOfFields.some((use) => code.includes(use))
}

function syntaxOf(action: string, receiver: string, field: string, value: string | undefined): string {
  if (action === 'get') return `${receiver}.${field}`
  if (action === 'set') return `${receiver}.${field} = ${value};`
  if (action === 'wrapper' || action === 'update') return `${receiver}.${field}++`

  // SWC passes a property descriptor.
  const initial = value?.replace(/^\{\s*writable: true,\s*value:\s*([^]*?)\s*\}$/, '$1')
  return initial === undefined || initial === 'void 0' ? `;${field};` : `;${field} = ${initial};`
}

/** Splits the arguments of a call that begin at `start`. `end` is the index after its closing parenthesis. */
function argumentsAt(code: string, start: number): { list: string[]; end: number } {
  const list = ['']
  let end = start
  for (let depth = 0; end < code.length && (depth > 0 || code[end] !== ')'); end++) {
    const character = code[end]!
    depth += Number('([{'.includes(character)) - Number(')]}'.includes(character))
    if (depth === 0 && character === ',') list.push('')
    else list[list.length - 1] += character
  }

  return { list: list.map((each) => each.trim()), end: end + 1 }
}
