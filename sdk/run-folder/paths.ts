// Paths in a testnet or an experiment are relative to its file, so they change when it is written to another folder.

import { isAbsolute, relative, resolve } from 'node:path'
import { validatorChanges } from '../../api/experiment/validator-changes.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { isRelativeWord } from '../../local/start/relative-words.ts'

/** The folders of the user's files. */
export interface Origins {
  readonly testnet: string
  readonly experiment: string
}

/** Only `compose` has `files` as a list. */
const FILE_FIELDS = ['genesisFile', 'files', 'envFiles']
const COMMAND_FIELDS = [
  'command',
  'setup',
  'prepare',
  'status',
  'watch',
  'stored',
  'submit',
  'produce',
  'run',
  ...validatorChanges,
]

/** Returns the candidate with each relative path of a command or a file resolved, and then written by `write` (rules: sdk/local/programs.ts). */
export function withPaths(candidate: Candidate, origins: Origins, write: (absolute: string) => string): Candidate {
  const moved = (value: unknown, from: string, field = '', isProgram = true): unknown => {
    const isCommand = COMMAND_FIELDS.includes(field)
    if (Array.isArray(value)) return value.map((item, index) => moved(item, from, field, index === 0))
    if (typeof value === 'object' && value !== null) {
      if (field === 'scripts' && 'path' in value) return { ...value, path: write(resolve(from, `${value.path}`)) }
      // Their keys are the user's, and their values are no commands.
      if (['env', 'files', 'endpoints', 'ports', 'compare', 'metadata', 'pod', 'drafts', 'generator'].includes(field))
        return value
      return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, moved(inner, from, name)]))
    }
    if (FILE_FIELDS.includes(field) && typeof value === 'string' && !isAbsolute(value))
      return write(resolve(from, value))
    if (typeof value !== 'string' || !(isCommand || field === 'args')) return value
    const isPath = isCommand && isProgram ? value.includes('/') && !isAbsolute(value) : isRelativeWord(value)
    return isPath ? write(resolve(from, value)) : value
  }
  return {
    testnet: moved(candidate.testnet, origins.testnet),
    experiment: moved(candidate.experiment, origins.experiment),
  } as Candidate
}

/** Returns the path as a word of a command in a file of this folder. */
export const wordFrom = (folder: string, path: string): string => relative(folder, path).replace(/^(?!\.\.\/)/, './')
