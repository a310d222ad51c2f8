// ESLint replaces the options of a rule, and does not merge them. So each use of `no-restricted-syntax` begins with one of these.

/** An option of the rule `no-restricted-syntax`. */
export interface RestrictedSyntax {
  readonly selector: string
  readonly message: string
}

/** Syntax that no file may use. */
export const restrictedEverywhere: readonly RestrictedSyntax[] = [
  {
    selector: 'MethodDefinition[kind="constructor"][value.params.length>5]',
    message: 'A constructor has at most five parameters: pass an object.',
  },
]

/** Syntax that packs several steps of a test or a tool into one statement. */
export const restrictedInTests: readonly RestrictedSyntax[] = [
  ...restrictedEverywhere,
  {
    selector: 'AwaitExpression > CallExpression > MemberExpression.callee > AwaitExpression.object',
    message: 'Give the inner result a name, in a statement of its own.',
  },
  {
    selector: 'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))',
    message: 'Declare each variable in a statement of its own.',
  },
]

/** A comparison of a number with a variable, a property or a call whose name says that it is a revision. */
const revisionComparison = (['left', 'right'] as const)
  .flatMap((side) =>
    ['name', 'property.name', 'callee.name', 'callee.property.name'].map(
      (name) => `BinaryExpression[operator=/^([<>]=?|[!=]==)$/][${side}.${name}=/revision(Of)?$/i] > Literal[raw=/^[0-9]/]`,
    ),
  )
  .join(', ')

/** Syntax that the sources of published packages must not use. */
export const restrictedInProducts: readonly RestrictedSyntax[] = [
  ...restrictedEverywhere,
  { selector: revisionComparison, message: 'Ask for a named rule: see "Adding a revision" in CONTRIBUTING.md.' },
  { selector: 'ExportAllDeclaration', message: 'Name each export.' },
  {
    selector: 'CallExpression[callee.name="Date"], NewExpression[callee.name="Date"][arguments.length=0]',
    message: 'This reads the clock: use Context, so that a simulated run repeats exactly.',
  },
  {
    selector:
      'CallExpression[callee.property.name="from"] Property[key.name="length"][value.callee.property.name=/^(read|varint)/]',
    message: 'This allocates as much as malformed input asks for. Push the items in a loop, or check the count first.',
  },
  restrictedImport('^[.](?!.*[.](ts|json)$)', 'A relative import ends in .ts.'),
]

const durability = 'Use publishFile, renameDurably or makeDirectoryDurably of storage: they sync the folders too.'

const fileWriters = '^(appendFile|copyFile|cp|createWriteStream|mkdir|rename|writeFile)(Sync)?$'

/** Ways to make a file or a folder that a power cut can undo after success was reported. */
export const unsyncedNames: readonly RestrictedSyntax[] = [
  { selector: 'CallExpression[callee.property.name=/^(rename|makeDirectory)$/]', message: durability },
  {
    selector: `ImportDeclaration[source.value=/^node:fs/] > ImportSpecifier[imported.name=/${fileWriters}/]`,
    message: durability,
  },
]

/** What the latest Safari lacks. A feature that is read from `globalThis` is taken to have a fallback. */
export const missingInSafari: readonly RestrictedSyntax[] = [
  { selector: 'VariableDeclaration[kind=/using$/]', message: 'Safari has no `using`: use `try` and `finally`.' },
  {
    selector: 'NewExpression[callee.name=/DisposableStack$/]',
    message: 'Safari has no DisposableStack: use `try` and `finally`.',
  },
  {
    selector: 'Identifier[name="SuppressedError"]:matches(.callee, .right, .object)',
    message: 'Safari has no SuppressedError: use PortableSuppressedError of utils.',
  },
  {
    selector: 'MemberExpression[object.name="Error"][property.name="isError"]',
    message: 'Safari has no Error.isError: use isError of utils.',
  },
]

/**
 * Refuses imports whose specifier matches the regular expression `pattern`. Unlike the rule `no-restricted-imports`, this also
 * finds `import()`.
 */
export function restrictedImport(pattern: string, message: string): RestrictedSyntax {
  const importing = ':matches(ImportDeclaration, ImportExpression, ExportNamedDeclaration, TSImportType)'
  return { selector: `${importing}[source.value=/${pattern.replaceAll('/', '\\x2F')}/]`, message }
}
