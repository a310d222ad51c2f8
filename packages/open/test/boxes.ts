import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { DistributedMap } from '@copycat/resources-collections'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { onTestFinished } from 'vitest'
import type { MemberFile } from '../src/environment/member-file.ts'
import { type CopycatInstance, openCopycat, type OpenCopycatOptions } from '../src/index.ts'

/** A machine with its own address and data directory. */
export class Box {
  readonly dataDir: string = mkdtempSync(join(tmpdir(), 'copycat-box-'))
  readonly address: string
  /** Each line of the log, after its level. */
  readonly lines: string[] = []
  private readonly opened: CopycatInstance[] = []

  constructor(address: string) {
    this.address = address
    onTestFinished(async () => {
      for (const copycat of this.opened) await copycat.drain({ timeout: 0 })
      await removeFolder(this.dataDir)
    })
  }

  get file(): MemberFile {
    return JSON.parse(readFileSync(join(this.dataDir, 'member.json'), 'utf8')) as MemberFile
  }

  get warnings(): string[] {
    return this.lines.filter((line) => /^(warn|error)/.test(line) && !line.includes('event loop'))
  }

  async open(
    options: { readonly [Name in keyof OpenCopycatOptions]?: OpenCopycatOptions[Name] | undefined } = {},
  ): Promise<CopycatInstance> {
    const { dataDir, address, lines } = this
    const write = (level: string) => (line: string, details?: unknown) => void lines.push(`${level} ${line} ${inspect(details)}`)
    const logger = Object.fromEntries(['debug', 'info', 'warn', 'error'].map((level) => [level, write(level)]))
    const all = { dataDir, address, resources: [DistributedMap], logger, handleSignals: false, ...options }
    this.opened.push(await openCopycat(all))

    return this.opened.at(-1)!
  }
}

type Boxes = { 1: [Box]; 2: [Box, Box]; 3: [Box, Box, Box]; 4: [Box, Box, Box, Box] }

export async function boxes<Count extends keyof Boxes>(count: Count): Promise<Boxes[Count]> {
  const ports = await freePorts(count)
  return ports.map((port) => new Box(`127.0.0.1:${port}`)) as Boxes[Count]
}

/** The members as this instance knows them, such as `1 voter, 2 learner`. */
export function membersOf({ server }: CopycatInstance): string {
  return server!.cluster.members
    .map(({ id, type }) => `${id} ${type}`)
    .sort()
    .join(', ')
}
