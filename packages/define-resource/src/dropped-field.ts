/**
 * The name of the first field, at any depth, that has a value in a schema's input but none in its output. The way to the field is
 * left out, because it may contain the keys of a record, which are data.
 * @param input must be plain data.
 */
export function findDroppedField(input: unknown, output: unknown): string | undefined {
  if (input === output || !isObject(input) || !isObject(output)) return undefined

  if (Array.isArray(input)) return Array.isArray(output) ? findInItems(input, output) : undefined
  return ArrayBuffer.isView(input) ? undefined : findInFields(input, output)
}

function findInItems(input: readonly unknown[], output: readonly unknown[]): string | undefined {
  // If the schema has removed items, there is no telling which ones belong together.
  if (input.length !== output.length) return undefined

  for (let index = 0; index < input.length; index++) {
    const dropped = findDroppedField(input[index], output[index])
    if (dropped !== undefined) return dropped
  }
  return undefined
}

function findInFields(input: Record<string, unknown>, output: Record<string, unknown>): string | undefined {
  // This runs for every object of every call, and `for…in` is several times as fast as `Object.entries`.
  for (const name in input) {
    const sent = input[name]
    const kept = output[name]
    if (sent === kept || sent === undefined) continue
    if (kept === undefined || !Object.hasOwn(output, name)) return name

    const dropped = findDroppedField(sent, kept)
    if (dropped !== undefined) return dropped
  }
  return undefined
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null
}
