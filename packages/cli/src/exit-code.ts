/** The exit codes of all commands. */
export const ExitCode: Readonly<Record<'done' | 'failed' | 'usage' | 'unknown' | 'exists', number>> = Object.freeze({
  /** The command succeeded. */
  done: 0,
  /** The command failed and changed nothing, or its check was negative, as when `status` finds that the cluster cannot write. */
  failed: 1,
  /** The arguments are wrong. */
  usage: 2,
  /** The change may have taken effect, or may still do so. */
  unknown: 3,
  /** `init` changed nothing, because the cluster already exists. */
  exists: 4,
})
