import type { Logger } from '@copycat/utils'
import { errorText } from '../error-text.ts'

/** Keeps the latest lines of a run's log, with their times. */
export class RecentLines {
  private readonly lines: string[] = []
  private readonly most: number
  private next = 0

  constructor(most: number) {
    this.most = most
  }

  add(millis: number, text: string): void {
    this.lines[this.next % this.most] = `${millis.toFixed(3).padStart(11)}  ${text}`
    this.next += 1
  }

  /** All kept lines, oldest first. */
  all(): string[] {
    const start = this.next % this.most
    return this.next <= this.most ? [...this.lines] : [...this.lines.slice(start), ...this.lines.slice(0, start)]
  }

  /** A logger for the process of this name, which adds its lines here. */
  logger(name: string, now: () => number, hasTraces: boolean): Logger {
    const line = (level: string) => (message: string, details?: unknown) =>
      this.add(now(), `${name} ${level} ${message}${details === undefined ? '' : `: ${errorText(details)}`}`)
    const trace = hasTraces ? line('trace') : () => {}
    return { trace, debug: line('debug'), info: line('info'), warn: line('warn'), error: line('error') }
  }
}
