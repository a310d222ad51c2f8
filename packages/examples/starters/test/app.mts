// An application that has installed both starters. The test compiles it there.
import { createInterface } from 'node:readline'
import { openCopycat } from '@copycat/open'
import { Gate } from 'copycat-resource-gate'
import UnixTransport from 'copycat-transport-unix'

const urlOf = (name: string): URL => new URL(import.meta.resolve(name))
const copycat = await openCopycat({
  bootstrap: 'all',
  sessionTimeout: 60_000,
  ...(process.env['COPYCAT_ID'] === '3'
    ? { thread: 'worker', resources: [urlOf('copycat-resource-gate')], transport: urlOf('copycat-transport-unix') }
    : { resources: [Gate], transport: (settings) => new UnixTransport(settings) }),
})
const gate = await copycat.create('/start', Gate)
void gate.wait().then(() => console.log('passed'))

// Commands keep their order, so the cluster has the request once this one is done.
await copycat.create('/other', Gate)
console.log('waiting')
createInterface(process.stdin).on('line', () => void gate.open())
