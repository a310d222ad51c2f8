import { describeOptions } from '@copycat/resource-manager/test/options'
import * as exported from '../src/index.ts'

describeOptions(import.meta.url, exported, {
  argumentsOf: { getAll: [['k']], deleteAll: [['k']], setAll: [[]] },
  iterators: ['entries', 'keys', 'values', 'watch'],
  canExpire: ['map', 'sorted-map', 'multi-map', 'set'],
})
