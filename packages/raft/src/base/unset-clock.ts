const earliestTime = Date.UTC(2020, 0)

/** Whether a wall clock cannot be right. A machine without a battery clock boots in 1970, or at the date of its firmware. */
export function isUnsetClock(wall: number): boolean {
  return wall < earliestTime
}

export function describeUnsetClock(wall: number): string {
  return `this machine's clock says ${new Date(wall).toISOString()}, so it has not been set`
}
