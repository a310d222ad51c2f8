/**
 * A web page that shows a live cluster. It is for the people who run it. It only reads, unless `manageJobs` is set.
 *
 * @example
 * const served = await serveConsole({ members: ['127.0.0.1:5001'], transport, token: process.env.CONSOLE_TOKEN, port: 8080 })
 * console.log(served.url)
 *
 * @packageDocumentation
 */
export { consoleHandler } from './console-handler.ts'
export type { ServeConsoleOptions } from './options.ts'
export { serveConsole } from './serve-console.ts'
export type { ServedConsole } from './serve-console.ts'
