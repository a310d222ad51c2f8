import type { Terminal } from '../src/terminal.ts'

/** A terminal that keeps what is written, and answers what it is told to. */
export class FakeTerminal implements Terminal {
  readonly env: Readonly<Record<string, string | undefined>>
  columns: number | undefined = 80
  readonly isInteractive: boolean
  readonly signal: AbortSignal = new AbortController().signal
  output = ''
  errors = ''
  private readonly answer: string | undefined

  constructor(env: Readonly<Record<string, string | undefined>> = {}, answer?: string) {
    this.env = env
    this.isInteractive = answer !== undefined
    this.answer = answer
  }

  write(text: string | Uint8Array): void {
    this.output += typeof text === 'string' ? text : Buffer.from(text).toString('latin1')
  }

  writeError(text: string): void {
    this.errors += text
  }

  async ask(question: string): Promise<string> {
    this.errors += question
    return Promise.resolve(this.answer ?? '')
  }
}
