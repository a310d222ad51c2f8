import type { Linter } from 'eslint'

/** The only files of the product that access clocks, timers, random numbers, sockets and files. */
const doors = [
  'packages/open/src/environment/*.ts',
  'packages/open/src/open/*.ts',
  'packages/buffer-mapped/src/mapped-file.ts',
  'packages/buffer/src/file/open-file.ts',
  'packages/bullmq/src/create-backend.ts',
  'packages/cli/src/**/*.ts',
  'packages/console/src/console-handler.ts',
  'packages/console/src/page-folder.ts',
  'packages/console/src/serve-console.ts',
  'packages/raft/src/base/development.ts',
  'packages/replica/src/drain-on-signals.ts',
  'packages/replica/src/idle-connections.ts',
  'packages/replica/src/stop-signals.ts',
  'packages/replica/src/thread/*.ts',
  'packages/resources-jobs/src/calendar/zone-offsets.ts',
  'packages/serializer/src/manifest/*.ts',
  'packages/storage/src/node/*.ts',
  'packages/transport-local/src/thread-transport.ts',
  'packages/transport-stream/src/mac.ts',
  'packages/transport-tcp/src/**/*.ts',
  'packages/transport-ws/src/**/*.ts',
  'packages/utils/src/async-context.ts',
  'packages/utils/src/linux-processes.ts',
  'packages/transport-stream/src/handshake/secret-sources.ts',
  'packages/transport-stream/src/text-file.ts',
  'packages/utils/src/logger.ts',
  'packages/utils/src/real-timers.ts',
  'packages/utils/src/system-context.ts',
]

const globals = [
  'BroadcastChannel',
  'clearImmediate',
  'clearInterval',
  'clearTimeout',
  'crypto',
  'fetch',
  'FinalizationRegistry',
  'Intl',
  'MessageChannel',
  'performance',
  'queueMicrotask',
  'setImmediate',
  'setInterval',
  'setTimeout',
  'WeakRef',
  'WebSocket',
  'Worker',
]

const properties = [
  ['AbortSignal', 'timeout'],
  ['Date', 'now'],
  ['Math', 'random'],
  ['process', 'env'],
  ['process', 'getBuiltinModule'],
  ['process', 'hrtime'],
  ['process', 'nextTick'],
  ['process', 'uptime'],
]

const methodsWithLocale = ['localeCompare', 'toLocaleString', 'toLocaleLowerCase', 'toLocaleUpperCase']

const methodsInLocalTime = ['getFullYear', 'getMonth', 'getDate', 'getDay', 'getHours', 'getMinutes', 'setHours', 'toDateString']

const modules = [
  'async_hooks',
  'child_process',
  'cluster',
  'dgram',
  'dns',
  'fs',
  'http',
  'https',
  'http2',
  'net',
  'os',
  'perf_hooks',
  'process',
  'timers',
  'tls',
  'v8',
  'vm',
  'worker_threads',
]

const message = 'Use Context, Transport or FileSystem: a simulated run must repeat exactly.'

const abortController = {
  name: 'AbortController',
  message: 'Use ContextFreeAbortController: a signal must not fire in the async context of the request that aborts it.',
}

/** Product code must not use what the simulator cannot repeat. */
export const determinism: Linter.Config[] = [
  {
    files: ['packages/*/src/**/*.ts', 'tooling/sim/src/{env,simulator}/**/*.ts'],
    ignores: [...doors, 'packages/docs/**'],
    rules: {
      'no-console': 'error',
      'no-restricted-globals': [
        'error',
        { checkGlobalObject: true, globals: [...globals.map((name) => ({ name, message })), abortController] },
      ],
      'no-restricted-properties': [
        'error',
        ...properties.map(([object, property]) => ({ object, property, message })),
        ...methodsWithLocale.map((property) => ({
          property,
          message: 'The result depends on the locale: compare code units or bytes.',
        })),
        ...methodsInLocalTime.map((property) => ({ property, message: 'The result depends on the time zone: use UTC.' })),
      ],
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            { regex: `^(node:)?(${modules.join('|')})(/promises)?$`, message },
            // A hash is the same everywhere; keys and random numbers are not.
            { regex: '^(node:)?crypto$', allowImportNames: ['createHash', 'createHmac', 'timingSafeEqual'], message },
          ],
        },
      ],
    },
  },
]
