import { createInterface } from 'node:readline/promises'

/**
 * The width of a terminal in characters; undefined if the stream is not one. Terminals in containers may not know their width.
 */
export function columnsOf({ isTTY, columns }: { readonly isTTY?: boolean; readonly columns?: number }): number | undefined {
  if (isTTY !== true) return undefined
  return columns === undefined || columns === 0 ? 80 : columns
}

/**
 * Prompts for a line of input.
 * @param stop called to end the process if the user presses Ctrl+C instead.
 */
export async function ask(question: string, stop: () => never): Promise<string> {
  const lines = createInterface({ input: process.stdin, output: process.stderr })
  try {
    lines.once('SIGINT', stop)
    return await lines.question(question)
  } finally {
    lines.close()
  }
}
