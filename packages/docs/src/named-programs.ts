/**
 * The `js` blocks that follow the words "Save this as `NAME`", by that name.
 * A block that follows "Add these lines to the end of `NAME`" is appended to its program.
 */
export function namedPrograms(markdown: string): Map<string, string> {
  const blocks = markdown.matchAll(/(Save this as|Add these lines to the end of) `([^`]+)`[^]*?^```js\n([^]*?)^```$/gm)
  const programs = new Map<string, string>()
  for (const [, words, name, code] of blocks)
    programs.set(name!, words === 'Save this as' ? code! : `${programs.get(name!) ?? ''}${code!}`)
  return programs
}
