import { createSyncFn } from 'synckit'

// Without a timeout, a worker that has crashed would block this thread forever.
const call = createSyncFn(new URL('./worker.mjs', import.meta.url), { timeout: 90_000 })

call('open')
try {
  call('set', 'theme', 'dark')
  console.log(call('get', 'theme')) // dark
} finally {
  call('close')
}
