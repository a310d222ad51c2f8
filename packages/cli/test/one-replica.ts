import { allResources, CopycatReplica, Storage, TcpTransport } from '@copycat/all'
import { silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

/** A cluster of one replica, and the command to look after it. */
export interface OneReplica {
  readonly replica: CopycatReplica
  readonly env: Readonly<Record<string, string>>
  /** Runs a command that must succeed. @returns what it has printed. */
  run(...args: string[]): Promise<string>
  /** Runs a command that must fail. @returns what it says. */
  fail(...args: string[]): Promise<string>
}

export async function openReplica(): Promise<OneReplica> {
  const replica = await CopycatReplica.open({
    memberId: 1,
    name: 'web-1',
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new TcpTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: allResources,
    logger: silentLogger,
  })
  onTestFinished(() => replica.close())

  const env = { COPYCAT_MEMBERS: `127.0.0.1:${replica.server.address.port}` }
  const execute = async (args: readonly string[], expected: number): Promise<FakeTerminal> => {
    const terminal = new FakeTerminal(env)
    const code = await runCli(args, terminal)
    if (code !== expected) throw new Error(`${args.join(' ')} ended with ${code}: ${terminal.errors}`)

    return terminal
  }

  return {
    replica,
    env,
    run: async (...args) => (await execute(args, ExitCode.done)).output,
    fail: async (...args) => (await execute(args, ExitCode.failed)).errors.replace(/\s+/g, ' '),
  }
}
