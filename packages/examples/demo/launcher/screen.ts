import { stdout } from 'node:process'
import { clearScreenDown, moveCursor } from 'node:readline'

/** Prints what happens, line by line. In a terminal, a live view stays below those lines. */
export class Screen {
  private view: readonly string[] = []

  /** Adds a line, with the seconds since the start. */
  say(line: string): void {
    const seconds = (performance.now() / 1000).toFixed(1)
    this.print(`${seconds.padStart(5)} s  ${line}`)
  }

  print(text: string): void {
    this.clear()
    stdout.write(`${text}\n`)
    this.draw()
  }

  /** Replaces the live view. An empty one removes it. */
  show(view: readonly string[]): void {
    this.clear()
    this.view = view
    this.draw()
  }

  private clear(): void {
    if (this.view.length === 0) return

    moveCursor(stdout, 0, -this.view.length)
    clearScreenDown(stdout)
  }

  private draw(): void {
    // A line that wraps would take two rows, and the next clearing would leave one of them.
    const width = stdout.columns > 0 ? stdout.columns - 1 : Infinity
    for (const line of this.view) stdout.write(`${line.slice(0, width)}\n`)
  }
}
