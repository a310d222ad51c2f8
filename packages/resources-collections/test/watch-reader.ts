import { CopycatError } from '@copycat/utils'
import type { DistributedMap, MapChange, MapGap } from '../src/index.ts'
import { settled } from '@copycat/resource-manager/test/worlds'

export type Change = MapChange<string, number>

/** Reads a watch until it waits, for as long as it is asked to. */
export class Reader {
  readonly items: (Change | MapGap)[] = []
  readonly controller: AbortController = new AbortController()
  readonly done: Promise<void>

  constructor(map: DistributedMap<string, number>, options: Parameters<DistributedMap<string, number>['watch']>[0] = {}) {
    this.done = this.read(map.watch({ ...options, signal: this.controller.signal }))
  }

  get changes(): Change[] {
    return this.items.filter((item) => item.type !== 'gap')
  }

  get last(): number {
    return this.changes.at(-1)?.version ?? 0
  }

  async stop(): Promise<void> {
    await settled()
    this.controller.abort(new Error('enough'))
    await this.done
  }

  private async read(watch: AsyncIterable<Change | MapGap>): Promise<void> {
    try {
      for await (const item of watch) this.items.push(item)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_ABORTED')) throw error
    }
  }
}
