type Method = (this: unknown, ...values: unknown[]) => unknown

/** How many characters a call has processed. */
type Cost = (self: unknown, values: readonly unknown[], result: unknown) => number

/** V8 knows which strings have one byte per character, and rejects this pattern for them without scanning. */
const wideCharacter = String.raw`[\u0100-\uffff]`

const lengthOf = (value: unknown): number => (typeof value === 'string' ? value.length : 0)
const wholeReceiver: Cost = (self) => lengthOf(self)

/** Every other method of regular expressions calls `exec` once it has been replaced. */
const regExpCost: Cost = (self, [text], result) => {
  const { source, global, sticky } = self as RegExp
  const match = result as RegExpExecArray | null
  // A global or sticky search is one step of a loop, which goes through the text only once in all.
  if (global || sticky) return match?.[0].length ?? 1
  if (match !== null) return match.index + match[0].length
  return source === wideCharacter ? 0 : lengthOf(text)
}

const scanningMethods = ['includes', 'split', 'replace', 'replaceAll', 'normalize', 'toLowerCase', 'toUpperCase', 'toWellFormed']

/** The built-in functions through which code scans or copies a text. */
const metered: readonly (readonly [object: object, name: string, cost: Cost])[] = [
  [RegExp.prototype, 'exec', regExpCost],
  [JSON, 'stringify', (_self, _values, result) => lengthOf(result)],
  [JSON, 'parse', (_self, [text]) => lengthOf(text)],
  [Array.prototype, 'join', (_self, _values, result) => lengthOf(result)],
  [String.prototype, 'charCodeAt', () => 1],
  [String.prototype, 'codePointAt', () => 1],
  ...scanningMethods.map((name) => [String.prototype, name, wholeReceiver] as const),
]

/**
 * Runs a synchronous function, and counts the characters that it processes through JavaScript's built-in functions. Unlike CPU
 * time, the count is the same in every run. It cannot see operators, such as the comparison of two strings.
 */
export function countCharacters<Result>(run: () => Result): { readonly result: Result; readonly characters: number } {
  let characters = 0
  const originals = metered.map(([object, name]) => Reflect.get(object, name) as Method)

  for (const [index, [object, name, cost]] of metered.entries()) {
    const original = originals[index]!
    Reflect.set(object, name, function (this: unknown, ...values: unknown[]) {
      const result = Reflect.apply(original, this, values)
      characters += cost(this, values, result)
      return result
    })
  }

  try {
    return { result: run(), characters }
  } finally {
    for (const [index, [object, name]] of metered.entries()) Reflect.set(object, name, originals[index])
  }
}
