import { expect, it } from 'vitest'
import { breakDown } from '../src/instructions/breakdown.ts'
import { parseCallgrind } from '../src/instructions/callgrind-file.ts'
import { CodeMap } from '../src/instructions/code-map.ts'

const counts = `events: Ir
summary: 11111

fn=0x0000000000001000
0 100
cfn=v8::internal::Builtin_ArrayBufferConstructor(int, unsigned long*)
calls=2 0
0 40
cfn=v8::internal::Runtime_OptimizeTurbofanEager(int, unsigned long*)
calls=1 0
0 1000
cfn=0x0000000000002010
calls=1 0
0 27
cfn=node::ReallyExit(v8::FunctionCallbackInfo<v8::Value> const&)
calls=1 0
0 500

fn=0x0000000000001000'2
0 3

fn=0x0000000000002010
0 7
cfn=v8::internal::Builtin_ArrayBufferConstructor(int, unsigned long*)
calls=1 0
0 20

fn=v8::internal::Builtin_ArrayBufferConstructor(int, unsigned long*)
12 50
+1 10

fn=v8::internal::Runtime_OptimizeTurbofanEager(int, unsigned long*)
0 1000

fn=node::ReallyExit(v8::FunctionCallbackInfo<v8::Value> const&)
0 500

fn=v8::internal::MinorGCJob::Task::RunInternal()
cfn=v8::internal::Heap::PerformGarbageCollection(v8::internal::GarbageCollector)
calls=1 0
0 300

fn=v8::internal::Heap::PerformGarbageCollection(v8::internal::GarbageCollector)
0 300
`

const code = new CodeMap(`1000 80 JS:^collected node:fs:1:1
1000 40 JS:*'append file:///checkout/packages/raft/dist/index.js:12:3
2000 40 JS:*'deliver file:///checkout/packages/transport-local/dist/index.js:5:3
`)

it('charges native code to its caller, and keeps simulation, collector, compiler and exit out of the product', () => {
  expect(breakDown(parseCallgrind(counts), (address) => code.functionAt(address))).toEqual({
    product: 143,
    simulation: 27,
    collector: 300,
    compiler: 1000,
    functions: new Map([
      ['append packages/raft/dist/index.js:12', 103],
      ['append packages/raft/dist/index.js:12 > Builtin_ArrayBufferConstructor', 40],
    ]),
  })
})
