/** One page of a list. */
export interface Page<T> {
  readonly items: readonly T[]
  /** The parameters that select the next page. Undefined: this one is the last. */
  readonly next: Readonly<Record<string, string>> | undefined
}

/** The query string of a request. Whoever receives a value checks it, so what is not a number becomes NaN. */
export class RequestQuery {
  private readonly query: URLSearchParams

  constructor(query: URLSearchParams) {
    this.query = query
  }

  has(name: string): boolean {
    return this.query.has(name)
  }

  text(name: string): string {
    return this.query.get(name) ?? ''
  }

  /** Undefined if it is missing or empty. */
  optionalText(name: string): string | undefined {
    return this.text(name) === '' ? undefined : this.text(name)
  }

  number(name: string): number {
    return this.optionalNumber(name) ?? Number.NaN
  }

  optionalNumber(name: string): number | undefined {
    return this.text(name) === '' ? undefined : Number(this.text(name))
  }
}
