/** What Callgrind has counted for one function of the machine code. */
export interface FunctionCost {
  /** The instructions of the function itself. */
  own: number
  /** The instructions of each function that it calls, with all that those call in turn. */
  readonly calls: Map<string, number>
}

/** Reads a file that Callgrind wrote with `--compress-strings=no`. @returns the costs by each function's name or address. */
export function parseCallgrind(text: string): Map<string, FunctionCost> {
  const functions = new Map<string, FunctionCost>()
  let current!: FunctionCost
  let callee = ''
  let isCall = false

  for (const line of text.split('\n')) {
    if (line.startsWith('fn=')) current = functions.getOrInsertComputed(nameIn(line), () => ({ own: 0, calls: new Map() }))
    else if (line.startsWith('cfn=')) callee = nameIn(line)
    else if (line.startsWith('calls=')) isCall = true
    else if (/^[\d*+-]/.test(line)) {
      const count = Number(line.split(' ')[1] ?? 0)
      if (isCall) current.calls.set(callee, (current.calls.get(callee) ?? 0) + count)
      else current.own += count
      isCall = false
    }
  }

  return functions
}

/** Callgrind appends the depth of a recursive call, as in `name'2`. */
const nameIn = (line: string): string => line.slice(line.indexOf('=') + 1).replace(/'\d+$/, '')
