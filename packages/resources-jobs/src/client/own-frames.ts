/** The packages whose frames can surround a handler, or the calls that it makes. */
const linkedPackage =
  /^(resources-\w+|all|buffer|client|core|define-resource|kit|metrics|protocol|replica|serializer|utils)\/(src|dist)\//

/** Frames of installed packages of ours, and those with which Node.js calls a handler for us. */
const ownFrame = /node_modules\/@copycat\/|node:(async_hooks|diagnostics_channel|internal\/(async_|process\/task_queues))/

/** The folder that holds our packages, which is not in `node_modules` if they are linked. Empty in a bundle. */
let root: string | undefined

/** Removes Copycat's frames from a stack, so that what remains is the application's code. */
export function withoutOwnFrames(stack: string): string {
  return stack
    .split('\n')
    .filter((line) => !(/^ +at /.test(line) && isOwn(line.replaceAll('\\', '/'))))
    .join('\n')
}

function isOwn(frame: string): boolean {
  root ??= /(?:\(|at )(?:file:\/\/)?([^(\n]*\/)resources-jobs\/(?:src|dist)\//.exec(ownStack())?.[1] ?? ''
  const offset = root === '' ? -1 : frame.indexOf(root)
  return ownFrame.test(frame) || (offset >= 0 && linkedPackage.test(frame.slice(offset + root.length)))
}

function ownStack(): string {
  return String(new Error('a probe').stack).replaceAll('\\', '/')
}
