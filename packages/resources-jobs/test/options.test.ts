import { describeOptions } from '@copycat/resource-manager/test/options'
import * as exported from '../src/index.ts'

describeOptions(import.meta.url, exported, {
  // It checks the options of `retryAll`, `promoteAll` and `clean`.
  synchronous: ['~bulkChange'],
  argumentsOf: {
    send: [1, 'name', 'value'],
    list: ['failed'],
    jobs: ['failed'],
    retryAll: [{}],
    promoteAll: [{}],
    configureGroup: ['group', {}],
    clean: [{ state: 'failed' }],
    schedule: ['name', { every: 1000 }, 1],
    unschedule: ['name'],
  },
})
