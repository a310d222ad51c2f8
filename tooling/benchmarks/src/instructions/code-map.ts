import { existsSync, readFileSync } from 'node:fs'
import { SourceMap, type SourceMapPayload } from 'node:module'
import { fileURLToPath } from 'node:url'

/** Tells which JavaScript function V8 has compiled to an address, from the file of `--perf-basic-prof`. */
export class CodeMap {
  /** The newest comes first, because V8 reuses addresses. */
  private readonly ranges: readonly { start: number; end: number; label: string }[]
  private readonly sourceMaps = new Map<string, SourceMap>()

  constructor(text: string) {
    const lines = text.matchAll(/^(?:0x)?(\w+) (\w+) (.*)$/gm)
    this.ranges = Array.from(lines, ([, address, size, label]) => {
      const start = Number.parseInt(address!, 16)
      return { start, end: start + Number.parseInt(size!, 16), label: label! }
    }).reverse()
  }

  /** @returns the name and the place in the sources, such as `append packages/raft/src/driver.ts:12`. */
  functionAt(address: number): string | undefined {
    const label = this.ranges.find(({ start, end }) => start <= address && address < end)?.label
    const [, name, url, line, column] = /^JS:\W*(.*?) ?((?:file|node):.*):(\d+):(\d+)$/.exec(label ?? '') ?? []
    if (url === undefined) return label

    const source = this.sourceOf(url, Number(line), Number(column)).replace(/^.*\/(?=packages\/|tooling\/)/, '')
    return `${name === '' ? '(anonymous)' : name} ${source}`
  }

  private sourceOf(url: string, line: number, column: number): string {
    const mapFile = url.startsWith('file:') ? `${fileURLToPath(url)}.map` : ''
    if (!existsSync(mapFile)) return `${url}:${line}`

    const read = (): SourceMap => new SourceMap(JSON.parse(readFileSync(mapFile, 'utf8')) as SourceMapPayload)
    const origin = this.sourceMaps.getOrInsertComputed(url, read).findOrigin(line, column)
    return 'fileName' in origin ? `${new URL(origin.fileName, url).href}:${origin.lineNumber}` : `${url}:${line}`
  }
}
