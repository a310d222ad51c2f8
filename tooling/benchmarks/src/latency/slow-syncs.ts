import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { findProgram } from '../systems/programs.ts'

/** Replaces the C library's sync functions. They first sleep for the microseconds that the file `DELAY_FILE` holds. */
const source = `
#include <fcntl.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delay_file;

__attribute__((constructor)) static void open_delay_file(void) {
  delay_file = open(DELAY_FILE, O_RDONLY | O_CLOEXEC);
}

static int delayed(long call, int file) {
  uint32_t micros = 0;
  if (pread(delay_file, &micros, sizeof micros, 0) > 0 && micros > 0) usleep(micros);
  return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }
int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
`

/** Slows down the syncs of other processes on Linux. It has no effect on Go programs, which bypass the C library. */
export class SlowSyncs {
  private readonly library: string
  private readonly delayFile: string

  /** Builds the library in `directory`. If this machine cannot do that, it says so and returns undefined. */
  static compile(directory: string): SlowSyncs | undefined {
    const compiler = findProgram('cc')
    if (compiler !== undefined && process.platform === 'linux') return new SlowSyncs(compiler, directory)

    console.error('slow disks are not measured, because slowing down syncs needs Linux and a C compiler: apt-get install gcc')
    return undefined
  }

  private constructor(compiler: string, directory: string) {
    this.library = path.join(directory, 'slow-syncs.so')
    this.delayFile = path.join(directory, 'sync-delay')
    writeFileSync(this.delayFile, Uint32Array.of(0))

    const definition = `-DDELAY_FILE=${JSON.stringify(this.delayFile)}`
    execFileSync(compiler, ['-shared', '-fPIC', definition, '-o', this.library, '-x', 'c', '-'], { input: source })
  }

  /** Adds this many milliseconds to each sync from now on. */
  setDelay(millis: number): void {
    writeFileSync(this.delayFile, Uint32Array.of(millis * 1_000), { flag: 'r+' })
  }

  /** Applies the delay to all processes that `run` starts. */
  async applyTo<Result>(run: () => Promise<Result>): Promise<Result> {
    const before = process.env['LD_PRELOAD'] ?? ''
    process.env['LD_PRELOAD'] = `${this.library} ${before}`

    try {
      return await run()
    } finally {
      process.env['LD_PRELOAD'] = before
    }
  }
}
