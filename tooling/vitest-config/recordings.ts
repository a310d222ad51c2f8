import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'

// `recordings` has a folder for each release, with the files that it wrote.

/** The versions that have a folder in `recordings`, oldest first. */
export function listReleases(recordings: string): string[] {
  const names = existsSync(recordings) ? readdirSync(recordings) : []
  const versions = names.filter((name) => /^\d/.test(name))
  return versions.sort(new Intl.Collator('en', { numeric: true }).compare)
}

/** The contents of all files in a directory and its subfolders, by relative path. */
export function readFiles(directory: string): Map<string, Buffer> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  const files = names.filter((name) => statSync(path.join(directory, name)).isFile())
  return new Map(files.map((name) => [name, readFileSync(path.join(directory, name))]))
}

/** Copies the files that hold data into a new folder for the release. Segments are compressed, since they are mostly zeros. */
export function saveRecording(directory: string, release: string, recordings: string): void {
  const folder = path.join(recordings, release)

  for (const [name, bytes] of readFiles(directory)) {
    const holdsNoData = /^(lock|reserve-|spare-|\.gitignore)/.test(path.basename(name))
    if (holdsNoData) continue

    if (name.endsWith('.seg')) createFile(path.join(folder, `${name}.gz`), gzipSync(bytes))
    else createFile(path.join(folder, name), bytes)
  }
}

/** Puts the files of a release into `directory`, as the release wrote them. */
export function unpackRecording(release: string, directory: string, recordings: string): void {
  for (const [name, bytes] of readFiles(path.join(recordings, release))) {
    const file = path.join(directory, name.replace(/\.gz$/, ''))
    createFile(file, name.endsWith('.gz') ? gunzipSync(bytes) : bytes)
  }
}

function createFile(file: string, bytes: Uint8Array): void {
  mkdirSync(path.dirname(file), { recursive: true })
  writeFileSync(file, bytes, { flag: 'wx' })
}
