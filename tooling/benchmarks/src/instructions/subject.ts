// The process that Callgrind runs: a client and three members on virtual time. It turns the counting on once it is warm.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { allResources } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { workloads } from './workloads.ts'

const workload = workloads[process.argv[2]!]!
const cluster = await TestCluster.open({ size: 3, resources: allResources, ioTimeout: 0, checkDeterminism: false })
const call = await cluster.until(workload.open(await cluster.client()))

let round = 0
while (round < workload.warmUpCalls) await cluster.until(call(round++))

await promisify(execFile)('vgdb', [`--pid=${process.pid}`, 'instrumentation', 'on'])
while (round < workload.warmUpCalls + workload.countedCalls) await cluster.until(call(round++))

// Closing the cluster would be counted too.
process.exit()
