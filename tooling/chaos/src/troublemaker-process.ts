import { CopycatClient, DistributedJobQueue, DistributedLock, DistributedMap, TcpTransport } from '@copycat/all'
import { silentLogger } from '@copycat/utils'

/** What the program is started with. It sends its parent a word for each thing that has happened. */
export interface Trouble {
  readonly members: readonly string[]
  readonly client: string
  readonly secret: string
  readonly name?: string
  readonly does: keyof typeof deeds
}

const say = (word: string): void => void process.send!(word)

const deeds = {
  async delete(copycat: CopycatClient): Promise<void> {
    await copycat.delete('/carts')
    await copycat.close()
    say('deleted')
  },
  async lock(copycat: CopycatClient): Promise<void> {
    const nightlyLock = await copycat.create('/locks/nightly', DistributedLock)
    const hold = await nightlyLock.lock()
    hold.signal.addEventListener('abort', () => say('lost'))
    say('holds')
  },
  async load(copycat: CopycatClient): Promise<void> {
    const map = await copycat.create('/imported', DistributedMap<number, number>)
    for (let key = 0; key < 1_000_000; key++) {
      await Promise.allSettled(Array.from({ length: 20 }, (_, at) => map.set(at, key)))
      if (key === 50) say('loads')
    }
  },
  async hang(copycat: CopycatClient): Promise<void> {
    const queue = await copycat.create('/mail', DistributedJobQueue<number>)
    for (let mail = 0; mail < 5; mail++) await queue.add(mail)
    await queue.work(() => {
      say('hangs')
      return new Promise(() => {})
    })
  },
} as const

const { members, client, secret, name, does } = JSON.parse(process.argv[2]!) as Trouble
process.on('disconnect', () => process.exit())
const transport = new TcpTransport({ secrets: { clients: { [client]: [secret] } }, logger: silentLogger })
await deeds[does](await CopycatClient.open({ members, transport, logger: silentLogger, ...(name === undefined ? {} : { name }) }))
