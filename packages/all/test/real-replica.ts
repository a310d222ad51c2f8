import { silentLogger } from '@copycat/utils'
import {
  allResources,
  Command,
  CopycatClient,
  CopycatReplica,
  type Executor,
  Resource,
  StateMachine,
  Storage,
  TcpTransport,
} from '../src/index.ts'

class Probe extends Command<boolean> {
  static readonly operation = 'probe'
}

const { random } = Math

/** Whether the determinism guard is in place. */
export const isTrapped = (): boolean => Math.random !== random

class ProbeMachine extends StateMachine {
  readonly state = null

  configure(executor: Executor): void {
    executor.register(Probe, isTrapped)
  }
}

/** A resource of the application. */
export class TrapProbe extends Resource {
  static readonly type = 'trap-probe'

  static stateMachine(): StateMachine {
    return new ProbeMachine()
  }

  isTrapped(): Promise<boolean> {
    return this.submit(new Probe())
  }
}

/** A cluster of one replica, with real timers and sockets. */
export function openReplica(): Promise<CopycatReplica> {
  return CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new TcpTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [...allResources, TrapProbe],
    logger: silentLogger,
    checkDeterminism: true,
  })
}

export function openClient({ server }: CopycatReplica): Promise<CopycatClient> {
  const transport = new TcpTransport({ logger: silentLogger })
  return CopycatClient.open({ members: [`127.0.0.1:${server.address.port}`], transport, logger: silentLogger })
}
