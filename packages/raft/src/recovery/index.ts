/**
 * Reads the files of a stopped member: its log, its snapshots, and backups.
 *
 * @packageDocumentation
 */
export { readBackup } from './read-backup.ts'
export { recoverBackup } from './recover-backup.ts'
