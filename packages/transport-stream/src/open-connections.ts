/** The connections that a transport or a server must end when it closes. */
export class OpenConnections {
  private readonly open = new Set<{ readonly close: () => void; readonly waiting: (() => void)[] }>()

  /**
   * @param close begins to end the connection.
   * @returns the function to call when it has ended, for whatever reason.
   */
  add(close: () => void): () => void {
    const connection = { close, waiting: [] as (() => void)[] }
    this.open.add(connection)

    return () => {
      this.open.delete(connection)
      for (const resolve of connection.waiting) resolve()
    }
  }

  /** Closes all connections. Resolves when they have ended. */
  async close(): Promise<void> {
    const open = [...this.open]
    const ended = open.map(({ waiting }) => new Promise<void>((resolve) => void waiting.push(resolve)))
    for (const { close } of open) close()
    await Promise.all(ended)
  }
}
