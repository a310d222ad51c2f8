import { forEach, key, type Setting, type Suite, suite } from '../suite.ts'
import { fillFailedJobs } from './jobs.ts'
import { fillMap } from './maps.ts'

const token = 'the token of the benchmark'

/** Runs the `copycat` command in this process. Each call opens a connection of its own. */
function commandLine({ product, port }: Setting): (line: string) => Promise<void> {
  return async (line) => {
    let errors = ''
    const code = await product.runCli(['--members', `127.0.0.1:${port}`, ...line.split(' ')], {
      env: {},
      columns: undefined,
      isInteractive: false,
      signal: new AbortController().signal,
      write() {},
      writeError: (text) => void (errors += text),
      ask: () => Promise.resolve('no'),
    })
    if (code !== 0) throw new Error(`copycat ${line} exited with ${code}: ${errors}`)
  }
}

/** Serves the console in this process, and sends it requests as its page does. */
async function consoleRequests({ product, port, cleanup }: Setting): Promise<(path: string, method?: string) => Promise<void>> {
  const members = [{ host: '127.0.0.1', port }]
  const page = await product.serveConsole({ members, transport: new product.TcpTransport(), token, port: 0, manageJobs: true })
  cleanup.defer(() => page.close())

  return async (path, method = 'GET') => {
    const response = await fetch(new URL(path, page.url), { method, headers: { 'x-copycat-token': encodeURIComponent(token) } })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${path} answered ${response.status}: ${text}`)
  }
}

export const toolSuites: readonly Suite[] = [
  suite({
    name: 'tools on a large cluster',
    // A tenth as many resources as the map has keys and the lock has holders.
    async fill(setting) {
      const { create, copycat, product, size } = setting
      await fillMap(create(product.DistributedMap<string, unknown>), size)
      await forEach(size / 10, (item) => copycat.create(`/${key(item)}`, product.DistributedAtomicLong))

      const locks = await copycat.create('/locks', product.DistributedLock)
      await forEach(size, (item) => locks.forKey(key(item)).lock())
      return { run: commandLine(setting), request: await consoleRequests(setting) }
    },
    calls: {
      'copycat status': [({ run }) => run('status')],
      'copycat members': [({ run }) => run('members')],
      'copycat clients': [({ run }) => run('clients')],
      'copycat sessions': [({ run }) => run('sessions')],
      'copycat limits': [({ run }) => run('limits')],
      'copycat resources list of a prefix': [({ run }) => run('resources list /locks')],
      'copycat resources top': [({ run }) => run('resources top')],
      'copycat resources show a map': [({ run }) => run('resources show /it')],
      'copycat resources show a lock': [({ run }) => run('resources show /locks')],
      'copycat get': [({ run }, { any }) => run(`get /it ${key(any)}`)],
      'copycat put': [({ run }, { any }) => run(`put /it ${key(any)} 1`)],
      'copycat delete': [({ run }, { spare }) => run(`delete /it ${key(spare)}`)],
      'console state': [({ request }) => request('state')],
      'console resources': [({ request }) => request('resources')],
      'console resource': [({ request }) => request('resource?path=/locks')],
    },
    scans: { 'copycat get a map': [({ run }) => run('get /it')] },
  }),
  suite({
    name: 'tools on failed jobs',
    scale: 0.2,
    async fill(setting) {
      const { q, ids } = await fillFailedJobs(setting)
      await forEach(setting.size / 4, (item) => q.schedule(key(item), { cron: '0 3 1 1 *' }, ''))
      return { ids, run: commandLine(setting), request: await consoleRequests(setting) }
    },
    calls: {
      'copycat jobs failed': [({ run }) => run('jobs failed /it')],
      'copycat jobs show': [({ run, ids }, { any }) => run(`jobs show /it ${ids[any]}`)],
      'copycat jobs groups': [({ run }) => run('jobs groups /it')],
      'copycat jobs retry': [({ run, ids }, { spare }) => run(`jobs retry /it ${ids[spare]}`)],
      'copycat jobs remove': [({ run, ids }, { spare }) => run(`jobs remove /it ${ids[spare]}`)],
      'copycat jobs promote': [({ run }) => run('jobs promote /it --all --group acme')],
      'copycat jobs clean': [({ run }) => run('jobs clean /it failed --age 7d --yes')],
      'copycat jobs configure-group': [({ run }) => run('jobs configure-group /it acme --concurrency 10')],
      'copycat jobs pause': [({ run }) => run('jobs pause /it')],
      'copycat jobs resume': [({ run }) => run('jobs resume /it')],
      'console counts': [({ request }) => request('counts?path=/it')],
      'console jobs': [({ request }) => request('jobs?path=/it&state=failed')],
      'console job': [({ request, ids }, { any }) => request(`job?path=/it&id=${ids[any]}`)],
      'console groups': [({ request }) => request('groups?path=/it')],
      'console schedules': [({ request }) => request('schedules?path=/it')],
      'console retry': [({ request, ids }, { spare }) => request(`jobs?path=/it&action=retry&id=${ids[spare]}`, 'POST')],
    },
    scans: {
      'copycat jobs schedules': [({ run }) => run('jobs schedules /it')],
      'copycat jobs failed --search': [({ run }) => run('jobs failed /it --search nobody')],
      'console search': [({ request }) => request('jobs?path=/it&state=failed&search=nobody')],
    },
  }),
]
