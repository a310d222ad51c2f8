import { type Calibration, nominal } from './calibration/calibration.ts'
import type { MetricEvent } from './measurement.ts'
import { targetOf } from './verdict.ts'

const header = [
  '',
  'ops/s min',
  'median',
  'max',
  'p50 ms',
  'p99 ms',
  'server CPU s/10k',
  'client',
  'target',
  'reached',
  'CPU target',
  'floor',
]

/** Formats the measurements as the lines of a table. */
export function formatTable(measurements: readonly MetricEvent[]): string[] {
  const lines = measurements.map((measurement) => {
    const { system, row, min, median, max, p50, p99, serverCpu, clientCpu } = measurement
    const target = targetOf(measurement, measurements)
    const goals =
      system === 'copycat'
        ? [
            whole(target),
            target === undefined ? '' : `${Math.round((median / target) * 100)} %`,
            row.cpuTarget?.toFixed(2) ?? '',
            whole(row.floor),
          ]
        : ['', '', '', '']

    return [
      `${system} ${row.id.replaceAll('-', ' ')}`,
      whole(min),
      whole(median),
      whole(max),
      p50.toFixed(2),
      p99.toFixed(2),
      serverCpu.toFixed(3),
      clientCpu.toFixed(3),
      ...goals,
    ]
  })
  return align([header, ...lines])
}

/** Formats a calibration as one line. */
export function formatCalibration(name: string, { echo, disk }: Calibration): string {
  const [echoRatio, diskRatio] = [echo / nominal.echo, nominal.disk / disk].map((ratio) => ratio.toFixed(2))
  return (
    `calibration, ${name}: `
    + `echo with joined writes ${whole(echo)} messages/s (nominal ${whole(nominal.echo)}, ratio ${echoRatio}); `
    + `4 KiB write + fdatasync ${disk.toFixed(3)} ms (nominal ${nominal.disk.toFixed(3)}, ratio ${diskRatio})`
  )
}

/** Formats a rounded number with commas between thousands. Returns an empty text for undefined. */
export function whole(value: number | undefined): string {
  return value === undefined ? '' : String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',')
}

/** Makes each column as wide as its widest field. The first column is aligned to the left, the others to the right. */
export function align(lines: readonly (readonly string[])[]): string[] {
  const widths = lines[0]!.map((_, column) => Math.max(...lines.map((line) => line[column]!.length)))
  return lines.map((line) =>
    line
      .map((field, column) => (column === 0 ? field.padEnd(widths[column]!) : field.padStart(widths[column]!)))
      .join('  ')
      .trimEnd(),
  )
}
