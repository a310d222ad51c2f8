/** Rows of integers. Each has a key that no other row has, and some values after it. Rows are numbered from 0. */
export class RowTable {
  readonly #keyLength: number
  readonly #width: number
  #rows: Int32Array
  /** An open hash table of row numbers + 1; 0 is a free place. */
  #places: Int32Array = new Int32Array(1 << 16)
  #count = 0

  constructor(keyLength: number, valueLength: number) {
    this.#keyLength = keyLength
    this.#width = keyLength + valueLength
    this.#rows = new Int32Array(this.#width << 15)
  }

  get count(): number {
    return this.#count
  }

  /** Valid until the next row is added. */
  get(row: number): Int32Array {
    return this.#rows.subarray(row * this.#width, (row + 1) * this.#width)
  }

  /** Adds a row, unless there is one with this key. The row is copied. */
  add(row: Int32Array): void {
    const mask = this.#places.length - 1
    let place = this.#hash(row, 0) & mask
    for (; this.#places[place] !== 0; place = (place + 1) & mask) {
      const start = (this.#places[place]! - 1) * this.#width
      let column = 0
      while (column < this.#keyLength && this.#rows[start + column] === row[column]) column++
      if (column === this.#keyLength) return
    }

    const start = this.#count * this.#width
    if (start + this.#width > this.#rows.length) this.#rows = grown(this.#rows)
    this.#rows.set(row, start)
    this.#places[place] = ++this.#count
    if (2 * this.#count > this.#places.length) this.#growPlaces()
  }

  #growPlaces(): void {
    const places = new Int32Array(2 * this.#places.length)
    const mask = places.length - 1
    for (let row = 0; row < this.#count; row++) {
      let place = this.#hash(this.#rows, row * this.#width) & mask
      while (places[place] !== 0) place = (place + 1) & mask
      places[place] = row + 1
    }

    this.#places = places
  }

  #hash(from: Int32Array, start: number): number {
    let hash = 0
    for (let column = 0; column < this.#keyLength; column++) {
      hash = Math.imul(hash ^ from[start + column]!, 0x9e3779b1)
      hash ^= hash >>> 15
    }

    return hash
  }
}

function grown(rows: Int32Array): Int32Array {
  const larger = new Int32Array(2 * rows.length)
  larger.set(rows)
  return larger
}
