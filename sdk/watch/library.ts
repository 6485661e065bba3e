// The experiments in examples/chaos, which the dashboard can start.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolder } from '../../foundation/package-folder.ts'
import { readExperimentFile } from '../documents.ts'
import { readInput } from '../input-file.ts'
import type { LibraryEntry } from './picture.ts'

const FOLDER = 'examples/chaos'
const MAX_FILES = 200

/** Sorted by file name. Files that cannot be read are left out. */
export function library(): LibraryEntry[] {
  const folder = join(packageFolder(), FOLDER)
  let files: string[]
  try {
    files = readdirSync(folder).filter(file => file.endsWith('.yaml'))
  } catch {
    return []
  }
  return files
    .sort()
    .slice(0, MAX_FILES)
    .flatMap(file => entryOf(join(folder, file)) ?? [])
}

function entryOf(file: string): LibraryEntry | undefined {
  try {
    const { metadata, spec } = readExperimentFile(file).parsed.value
    const faults = spec.faults.map(({ name, duration }) => (duration ? `${name} ${duration}` : name)).join(', ')
    return { name: metadata.name, file, faults, summary: summaryOf(readInput(file)) }
  } catch {
    return undefined
  }
}

/** The comment at the top of the file, up to the command that runs it. */
function summaryOf(text: string): string {
  const lines = text.split('\n')
  const end = lines.findIndex(line => !/^# \S/.test(line))
  return lines
    .slice(0, end)
    .map(line => line.slice(2))
    .join(' ')
}
