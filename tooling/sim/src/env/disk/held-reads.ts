/** Reads of the files in one folder, which do not end before {@link release}. */
export class HeldReads {
  /** Path of the folder. */
  readonly folder: string
  isReleased = false
  private waiting: (() => void)[] = []

  constructor(folder: string) {
    this.folder = folder
  }

  /** Number of reads that wait. */
  get count(): number {
    return this.waiting.length
  }

  /** Adds a waiting read. `goOn` is called by {@link release}. */
  add(goOn: () => void): void {
    this.waiting.push(goOn)
  }

  /** Lets all reads go on, also those that come later. */
  release(): void {
    this.isReleased = true
    const { waiting } = this
    this.waiting = []
    for (const goOn of waiting) goOn()
  }
}
