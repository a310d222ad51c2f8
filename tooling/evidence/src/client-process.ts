import { randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { DetourTransport } from '@copycat-tooling/chaos'
import { CopycatClient } from '@copycat/all'
import { Calls } from './calls.ts'
import { callTimeout, type ClientStart, sessionTimeout, type ToClient } from './client-messages.ts'
import { Journal } from './journal.ts'

/** The program of a client process. It makes calls of all workloads side by side, until it is told to rest. */
async function main(start: ClientStart): Promise<void> {
  const { members, home, detours } = start
  const journal = new Journal(start.journal, BigInt(start.origin))
  const open = async (servers: ClientStart['members']): Promise<Calls> => {
    const options = { members, sessionTimeout, callTimeout, strategy: () => servers }
    return Calls.open(await CopycatClient.open({ ...options, transport: new DetourTransport(detours) }), journal)
  }
  const writer = await open([...members.slice(home), ...members.slice(0, home)])
  // The reader stays with its member, and has no writes to wait for. So it gets old answers if that member gives any.
  const reader = await open([members[home]!])
  await writer.work()

  // Each round has new keys. The checker's work doubles with each unknown outcome of a key, and so these stay few.
  let { round } = start
  const key = (): string => `key ${round}.${randomInt(3)}`
  const bank = (): string => `bank ${round}`
  let isResting = false
  const repeat = async (maxPause: number, call: () => Promise<unknown>): Promise<void> => {
    for (; !isResting; await delay(randomInt(maxPause))) await call()
  }

  const loops = Promise.all([
    repeat(20, () => writer.put(key())),
    repeat(20, () => writer.replace(key())),
    repeat(20, () => reader.get(key())),
    repeat(40, () => writer.transfer(bank())),
    repeat(40, () => reader.audit(bank())),
    repeat(20, () => writer.hold()),
    repeat(40, () => writer.addJob()),
  ])

  process.on('message', (message: ToClient) => {
    if (message === 'rest') isResting = true
    else round = message
    void (isResting ? loops : Promise.resolve()).then(() => process.send!('done'))
  })
  process.send!('ready')
}

process.on('disconnect', () => process.exit(0))

await main(JSON.parse(process.argv[2]!) as ClientStart)
