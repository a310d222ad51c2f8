import type { MapChange } from '@copycat/resources-collections'

/** Checks the changes that a listener of a map gets: in order, and each continuing the one before unless a gap was reported. */
export class MapListener {
  private readonly name: string
  private readonly fail: (text: string) => void
  /** The last value of each key that has changed since the last gap. */
  private readonly last = new Map<string, number | undefined>()
  private lastVersion = 0

  constructor(name: string, fail: (text: string) => void) {
    this.name = name
    this.fail = fail
  }

  changed({ key, value, previous, version }: MapChange<string, number>): void {
    if (version <= this.lastVersion)
      this.fail(`${this.name} gets the change at ${version} after the change at ${this.lastVersion}`)
    if (this.last.has(key) && this.last.get(key) !== previous)
      this.fail(
        `${this.name}: ${key} was ${previous} before the change at ${version}, but the last change said ${this.last.get(key)}`,
      )

    this.last.set(key, value)
    this.lastVersion = version
  }

  gap(): void {
    this.last.clear()
  }
}
