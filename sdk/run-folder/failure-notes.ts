// Keeps a *note* for each file with the data of a failure. It proves that the file is Trellis' own and unchanged, and
// lists the folders that refer to it.
//
// The reference in a folder is a hard link to one file beside the note, where the file system allows that. So the count
// of links tells whether a folder that is gone from its place was moved or deleted.

import { existsSync, globSync, linkSync, mkdirSync, readFileSync, rmSync, type Stats, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { z } from 'zod'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { replaceFile } from '../output-file.ts'
import { statIfPossible } from '../output-stream.ts'
import { runFiles } from './files.ts'
import { fingerprintOf, sizeIfUnchanged } from './mark.ts'

const NOTES_FOLDER = '.notes'

const noteFormat = new StoredFormat({ name: 'note of a failure' })
const noteSchema = z.object({
  fingerprint: z.string(),
  references: z.array(z.object({ folder: z.string(), isLinked: z.boolean() })),
})
type FailureNote = z.infer<typeof noteSchema>

const noteOf = (dataFile: string): string => join(dirname(dataFile), NOTES_FOLDER, `${basename(dataFile)}.json`)
const linkOf = (dataFile: string): string => join(dirname(dataFile), NOTES_FOLDER, `${basename(dataFile)}.txt`)

/** Notes the file with these `stats`, which is about to become `dataFile`. @throws the system's error */
export function noteFailureData(dataFile: string, stats: Stats): void {
  mkdirSync(dirname(noteOf(dataFile)), { recursive: true })
  writeNote(dataFile, { fingerprint: fingerprintOf(stats), references: [] })
  writeFileSync(linkOf(dataFile), `${dataFile}\n`)
}

/** Returns the files of the store that have a note. They need not exist any more. */
export const notedFailureData = (root: string): string[] =>
  globSync('*.json', { cwd: join(root, NOTES_FOLDER) }).map(name => join(root, basename(name, '.json')))

export function removeFailureNote(dataFile: string): void {
  for (const file of [linkOf(dataFile), noteOf(dataFile)]) rmSync(file, { force: true })
}

/** Tells whether the file with these `stats` is still the one that Trellis saved. */
export const isAsNoted = (dataFile: string, stats: Stats): boolean =>
  readNote(dataFile)?.fingerprint === fingerprintOf(stats)

/** Writes the path of the data into the folder of a run or a find. @throws the system's error */
export function referToFailureData(folder: string, dataFile: string): void {
  if (failureDataOf(folder) === dataFile) return
  const reference = join(folder, runFiles.dataPath)
  let isLinked = true
  try {
    linkSync(linkOf(dataFile), reference)
  } catch {
    isLinked = false
    replaceFile(reference, [`${dataFile}\n`])
  }
  changeReferences(dataFile, references => [...references, { folder, isLinked }])
}

/** Returns the path of the data that the folder refers to. */
export function failureDataOf(folder: string): string | undefined {
  const reference = join(folder, runFiles.dataPath)
  return existsSync(reference) ? readFileSync(reference, 'utf8').trim() : undefined
}

/** Call this before Trellis itself deletes the folder of a run. */
export function forgetReferences(run: string): void {
  for (const folder of withRounds(run)) {
    const dataFile = failureDataOf(folder)
    if (dataFile) changeReferences(dataFile, references => references.filter(each => each.folder !== folder))
  }
}

/** Returns the data that the runs in this folder refer to, as far as the user has renamed, copied or changed them. */
export const dataOfKeptRuns = (runsFolder: string): string[] =>
  globSync('*/', { cwd: runsFolder })
    .map(name => join(runsFolder, name))
    .flatMap(run => {
      const dataFiles = withRounds(run).flatMap(folder => failureDataOf(folder) ?? [])
      return dataFiles.length > 0 && sizeIfUnchanged(run) === undefined ? dataFiles : []
    })

/** Tells whether a find, or a run that the user has moved or changed, refers to the data, or may do so. */
export function isStillWanted(dataFile: string): boolean {
  const link = statIfPossible(linkOf(dataFile))
  let linksElsewhere = (link?.nlink ?? 1) - 1
  for (const { folder, isLinked } of readNote(dataFile)?.references ?? []) {
    const isInPlace = failureDataOf(folder) === dataFile
    if (isInPlace ? sizeIfUnchanged(runOf(folder)) === undefined : !isLinked) return true
    if (isInPlace && isLinked) linksElsewhere--
  }
  return linksElsewhere > 0
}

const withRounds = (run: string): string[] => [
  run,
  ...globSync(`${runFiles.rounds}/*/`, { cwd: run }).map(round => join(run, round)),
]

/** A round of a soak test belongs to the folder of that test. */
const runOf = (folder: string): string =>
  basename(dirname(folder)) === runFiles.rounds ? dirname(dirname(folder)) : folder

function changeReferences(
  dataFile: string,
  change: (references: FailureNote['references']) => FailureNote['references'],
): void {
  const note = readNote(dataFile)
  if (note) writeNote(dataFile, { ...note, references: change(note.references) })
}

const writeNote = (dataFile: string, note: FailureNote): void =>
  replaceFile(noteOf(dataFile), [JSON.stringify(noteFormat.stamp(note))])

function readNote(dataFile: string): FailureNote | undefined {
  try {
    return noteSchema.parse(noteFormat.open(JSON.parse(readFileSync(noteOf(dataFile), 'utf8'))))
  } catch {
    // Without a note that this release understands, the file stays as it is.
    return undefined
  }
}
