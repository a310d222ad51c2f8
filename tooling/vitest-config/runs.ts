/** How many random inputs a test tries: `full` with `TEST_RUNS=full`, as in CI, and otherwise a tenth of that. */
export function runCount(full: number): number {
  return process.env['TEST_RUNS'] === 'full' ? full : Math.ceil(full / 10)
}
