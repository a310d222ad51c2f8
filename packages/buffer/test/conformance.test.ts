// @module-tag lengthy
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, it } from 'vitest'
import { testBuffer, testBytes } from './conformance/index.ts'
import { bufferKinds, bytesKinds } from './kinds.ts'

const newFile = temporaryFiles()

for (const [name, create] of bufferKinds(newFile)) testBuffer({ test: { describe, it }, name, create })
for (const [name, create] of bytesKinds(newFile)) testBytes({ test: { describe, it }, name, create })
