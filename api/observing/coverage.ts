// The schema of a coverage, which says which lines and functions of a client have run (docs/guides/coverage.md).
import { z } from 'zod'
import { lifePhases } from './life-phases.ts'

/** Trellis measures at most this many different executable files of one node or run. */
export const MAX_COVERED_PROGRAMS = 16
/** The largest coverage that is accepted. A program of half a million lines takes a quarter of this. */
export const MAX_COVERAGE_BYTES = 64 * 1_024 * 1_024
const MAX_FILES = 50_000
const MAX_LINES_OF_FILE = 200_000
export const MAX_FUNCTION_NAME_CHARS = 1_024

export const NEVER_RAN = -1
/**
 * When the code first ran, in milliseconds after the start of the faults. It is 0 if the code ran before them, and
 * NEVER_RAN if it did not run.
 */
const ranAfterMs = z.int().min(NEVER_RAN)
const text = z.string().max(4_096)

const functionCoverageSchema = z.object({
  name: z.string(),
  line: z.int().min(0),
  ranAfterMs,
  /** The phases of a node's life in which it ran. */
  during: z.array(z.enum(lifePhases)).max(lifePhases.length),
  /** This field is present if a running node calls the function every few blocks. */
  isRegular: z.literal(true).optional(),
})

const fileCoverageSchema = z.object({
  path: text,
  package: text,
  /** The numbers of the lines that have code, in order. `ranAfterMs` has one entry for each of them. */
  lines: z.array(z.int().min(0)).max(MAX_LINES_OF_FILE),
  ranAfterMs: z.array(ranAfterMs).max(MAX_LINES_OF_FILE),
  functions: z.array(functionCoverageSchema).max(MAX_LINES_OF_FILE),
})

const programCoverageSchema = z.object({
  /** The id is the same for copies of one file, so their lines and functions are in the same order. */
  id: text,
  name: text,
  /** What is measured. With `function`, `lines` has only the first line of each function. */
  unit: z.enum(['line', 'function']),
  files: z.array(fileCoverageSchema).max(MAX_FILES),
})

/** The answer to GET /v1/coverage on the administration port, and the merged answers of all nodes in a record. */
export const coverageSchema = z.object({
  programs: z.array(programCoverageSchema).max(MAX_COVERED_PROGRAMS),
  /** Sentences about what is missing, such as a program that Trellis cannot see inside. */
  unseen: z.array(text).max(MAX_COVERED_PROGRAMS),
})

export type Coverage = z.infer<typeof coverageSchema>
export type ProgramCoverage = z.infer<typeof programCoverageSchema>
export type FileCoverage = z.infer<typeof fileCoverageSchema>
export type FunctionCoverage = z.infer<typeof functionCoverageSchema>
export type CodeUnit = ProgramCoverage['unit']

/** How many lines or functions there are, how many of them ran, and how many of those did not before the faults. */
export interface CoverageCounts {
  readonly all: number
  readonly ran: number
  readonly onlyUnderFaults: number
}

/** The figures of a coverage, for a verdict or the report of a search. */
export interface CoverageSummary {
  readonly programs: readonly (Pick<ProgramCoverage, 'name' | 'unit'> &
    CoverageCounts & { readonly packages: readonly (CoverageCounts & { readonly name: string })[] })[]
  readonly unseen: readonly string[]
}

/** Returns the earlier of two times at which code first ran. */
export const sooner = (a: number, b: number): number =>
  a === NEVER_RAN || b === NEVER_RAN ? Math.max(a, b) : Math.min(a, b)

/** Returns what has run in either of two nodes or runs. */
export function mergeCoverage(first: Coverage | undefined, second: Coverage): Coverage {
  const programs = new Map(first?.programs.map(program => [program.id, program]))
  for (const program of second.programs) {
    const known = programs.get(program.id)
    const files = known?.files.map((file, index) => mergeFile(file, program.files[index] ?? file))
    programs.set(program.id, files ? { ...program, files } : program)
  }
  return {
    programs: [...programs.values()].slice(0, MAX_COVERED_PROGRAMS),
    unseen: [...new Set([...(first?.unseen ?? []), ...second.unseen])].slice(0, MAX_COVERED_PROGRAMS),
  }
}

const mergeFile = (file: FileCoverage, other: FileCoverage): FileCoverage => ({
  ...file,
  ranAfterMs: file.ranAfterMs.map((ms, index) => sooner(ms, other.ranAfterMs[index] ?? NEVER_RAN)),
  functions: file.functions.map((each, index) => {
    const same = other.functions[index] ?? each
    const during = lifePhases.filter(phase => each.during.includes(phase) || same.during.includes(phase))
    return { ...same, ...each, ranAfterMs: sooner(each.ranAfterMs, same.ranAfterMs), during }
  }),
})

function countsOf(files: readonly FileCoverage[]): CoverageCounts {
  const times = files.flatMap(({ ranAfterMs }) => ranAfterMs)
  return {
    all: times.length,
    ran: times.filter(ms => ms !== NEVER_RAN).length,
    onlyUnderFaults: times.filter(ms => ms > 0).length,
  }
}

/**
 * Returns the name under which reports show the file's package. For a package in the main module of a Go program, that
 * is its path within the module.
 */
function packageNameOf({ path, package: name }: FileCoverage): string {
  const folder = path.slice(0, Math.max(0, path.lastIndexOf('/')))
  return name.endsWith(`/${folder}`) ? folder : name
}

export const summarizeCoverage = ({ programs, unseen }: Coverage): CoverageSummary => ({
  programs: programs.map(({ name, unit, files }) => ({
    name,
    unit,
    ...countsOf(files),
    packages: [...Map.groupBy(files, packageNameOf)]
      .map(([name, own]) => ({ name, ...countsOf(own) }))
      .sort((a, b) => a.name.localeCompare(b.name)),
  })),
  unseen,
})
