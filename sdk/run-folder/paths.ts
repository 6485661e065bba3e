// Rewrites the relative paths in a testnet and an experiment, so that they still work when the documents are copied
// into the folder of a run.

import { isAbsolute, relative, resolve } from 'node:path'
import { validatorChanges } from '../../api/experiment/validator-changes.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { isRelativeWord } from '../../local/start/relative-words.ts'

/** Holds the folders of the user's original files. */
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

/**
 * Resolves each relative path of a command or a file in the candidate, and replaces it with the result of `write`. The
 * rules for what counts as a path are those of sdk/local/programs.ts.
 */
export function withPaths(candidate: Candidate, origins: Origins, write: (absolute: string) => string): Candidate {
  const moved = (value: unknown, from: string, field = '', isProgram = true): unknown => {
    const isCommand = COMMAND_FIELDS.includes(field)
    if (Array.isArray(value)) return value.map((item, index) => moved(item, from, field, index === 0))
    if (typeof value === 'object' && value !== null) {
      if (field === 'scripts' && 'path' in value) return { ...value, path: write(resolve(from, `${value.path}`)) }
      // In these fields the user chooses the keys, and the values are not commands.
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

/** Returns the path relative to the folder. It begins with `./` or `../`, which marks a word of a command as a path. */
export const wordFrom = (folder: string, path: string): string => relative(folder, path).replace(/^(?!\.\.\/)/, './')
