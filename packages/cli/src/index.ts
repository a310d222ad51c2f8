/**
 * The `copycat` command, which administers a cluster from a terminal. {@link runCli} runs it inside another program.
 *
 * @packageDocumentation
 */
export { ExitCode } from './exit-code.ts'
export { runCli } from './run-cli.ts'
