// Compiled and never run. Under pnpm, a program that emits declarations can name only the types that `@copycat/all` exports.
import { expectTypeOf } from 'vitest'
import type * as all from '../src/index.ts'

expectTypeOf<Awaited<ReturnType<all.CopycatInstance['health']>>>().toEqualTypeOf<all.Health>()
expectTypeOf<all.Health['problems'][number]>().toEqualTypeOf<all.HealthProblem>()
expectTypeOf<typeof all.readinessHandler>().returns.toEqualTypeOf<all.ProbeHandler>()

expectTypeOf<all.ReplicaServer['status']>().toEqualTypeOf<all.ServerStatus>()
expectTypeOf<all.ReplicaServer['cluster']>().toEqualTypeOf<all.Cluster>()
expectTypeOf<all.Cluster['members'][number]>().toEqualTypeOf<all.ClusterMember>()
expectTypeOf<all.Cluster['backup']>().returns.resolves.toEqualTypeOf<all.BackupStatus>()
expectTypeOf<typeof all.restoreResource>().returns.resolves.toEqualTypeOf<all.RestoredResource>()

expectTypeOf<all.DistributedJobQueue<string, number>['list']>().returns.resolves.toEqualTypeOf<all.JobPage<string, number>>()
expectTypeOf<all.JobInfo<string, number>['error']>().toEqualTypeOf<all.JobError | undefined>()
