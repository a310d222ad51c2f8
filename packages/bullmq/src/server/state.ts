import type { Snapshottable } from '@copycat/state-machine'
import { Additions } from './additions.ts'
import { Attachments } from './attachments.ts'
import { Clients } from './clients.ts'
import { Deduplications } from './deduplications.ts'
import { Flows } from './flows.ts'
import { JobMetrics } from './job-metrics.ts'
import { Removals } from './removals.ts'
import { Schedulers } from './schedulers.ts'
import { Store } from './store/store.ts'
import { Transitions } from './transitions.ts'

/** The components of the state. Each depends only on those declared above it. */
export class State {
  readonly store: Store = new Store()
  readonly clients: Clients = new Clients()
  readonly metrics: JobMetrics = new JobMetrics()
  readonly attachments: Attachments = new Attachments(this.store)
  readonly flows: Flows = new Flows(this.store, this.attachments)
  readonly deduplications: Deduplications = new Deduplications(this.store, this.attachments)
  readonly additions: Additions = new Additions(this.store, this.flows, this.deduplications)
  readonly schedulers: Schedulers = new Schedulers(this.store, this.additions, this.attachments, this.flows)
  readonly removals: Removals = new Removals(this)
  readonly transitions: Transitions = new Transitions(this)

  /** Snapshots identify the parts by their index in this list, so its order must not change. */
  get parts(): Snapshottable[] {
    const { store, clients, metrics, attachments, deduplications, schedulers, removals } = this
    return [metrics.table, ...[store, clients, attachments, deduplications, schedulers, removals].flatMap(({ parts }) => parts)]
  }
}
