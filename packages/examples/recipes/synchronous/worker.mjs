import { DistributedMap, openCopycat } from '@copycat/all'
import { runAsWorker } from 'synckit'

let copycat
let settings

const calls = {
  async open() {
    copycat = await openCopycat({ handleSignals: false })
    settings = await copycat.create('/settings', DistributedMap)
  },
  get: (key) => settings.get(key),
  set: (key, value) => settings.set(key, value),
  close: () => copycat.close(),
}

runAsWorker(async (name, ...args) => calls[name](...args))
