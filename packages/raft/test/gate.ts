/** A point at which the code under test waits until the test lets it continue. */
export class Gate {
  /** Lets all callers of {@link pass} continue, including later ones. */
  open: () => void = () => {}
  private arrive: () => void = () => {}
  private readonly opened = new Promise<void>((resolve) => (this.open = resolve))

  /** Resolves when the first caller has arrived. */
  readonly reached: Promise<void> = new Promise((resolve) => (this.arrive = resolve))

  pass(): Promise<void> {
    this.arrive()
    return this.opened
  }
}
