import { describeOptions } from '@copycat/resource-manager/test/options'
import * as exported from '../src/index.ts'

describeOptions(import.meta.url, exported, { synchronous: ['of'] })
