/** The operation of a row. `read` is linearizable. `lock` also unlocks, and each one in flight has a client of its own. */
export type Operation = 'write' | 'read' | 'serializable' | 'lock'

/** The server to which the client is connected. */
export type Connection = 'leader' | 'follower'

/**
 * How the clients reach the servers: each one is tied to a single server, or is given the addresses of the whole `cluster` and
 * chooses for itself, as in an application.
 */
export type Route = Connection | 'cluster'

/** One line of the table. */
export interface Row {
  readonly id: string
  readonly operation: Operation
  /** Operations in flight, over all clients. */
  readonly inFlight: number
  readonly connection: Route
  /** Whether the load comes from the process of that server, which calls its own member. */
  readonly isEmbedded?: boolean
  /** Number of clients, each with its own connection and session. They all run in one process. */
  readonly clients: number
  /** Operations a second. */
  readonly target?: number
  /** The target as a part of the result of the same row at the leader. */
  readonly targetOfLeader?: number
  /** Least operations a second on a machine with the nominal speed. Below this, the run fails. */
  readonly floor?: number
  /** CPU seconds of all servers for 10 000 operations. */
  readonly cpuTarget?: number
}

type Goals = Pick<Row, 'target' | 'targetOfLeader' | 'floor' | 'cpuTarget'>

const goals: Readonly<Record<string, Goals>> = {
  'write-1-leader': { target: 1_660 },
  'write-64-leader': { target: 54_000, floor: 27_000 },
  'write-512-leader': { target: 130_000, floor: 65_000, cpuTarget: 0.1 },
  'write-1-follower': { targetOfLeader: 0.8 },
  'write-64-follower': { targetOfLeader: 0.8 },
  'write-512-follower': { targetOfLeader: 0.8 },
  'read-1-leader': { target: 6_000 },
  'read-64-leader': { target: 118_000 },
  'read-512-leader': { target: 430_000, floor: 200_000 },
  'serializable-64-follower': { target: 170_000 },
}

function row(operation: Operation, inFlight: number, connection: Connection): Row {
  const id = `${operation}-${inFlight}-${connection}`
  return { id, operation, inFlight, connection, clients: 1, ...goals[id] }
}

function embedded(inFlight: number, connection: Connection): Row {
  return {
    id: `write-${inFlight}-embedded-${connection}`,
    operation: 'write',
    inFlight,
    connection,
    isEmbedded: true,
    clients: 1,
  }
}

function writesOf(clients: number, inFlight: number): Row {
  return { id: `write-${inFlight}-from-${clients}-clients`, operation: 'write', inFlight, connection: 'cluster', clients }
}

/** All rows, in the order in which they are measured. */
export const rows: readonly Row[] = [
  ...(['leader', 'follower'] as const).flatMap((connection) =>
    (['write', 'read'] as const).flatMap((operation) => [1, 64, 512].map((inFlight) => row(operation, inFlight, connection))),
  ),
  row('serializable', 64, 'follower'),
  ...(['leader', 'follower'] as const).flatMap((connection) => [1, 64].map((inFlight) => embedded(inFlight, connection))),
  writesOf(8, 64),
  writesOf(8, 512),
  writesOf(1_000, 1_000),
]
