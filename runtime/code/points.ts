// A *point* is an address in a program at which the tracer sets a breakpoint. Each program has two files in the node's
// folder: the table of its points, in which the tracer notes what has run, and a legend that maps them to lines and
// functions. Both survive the node's processes and a wipe.

import { hash } from 'node:crypto'
import { existsSync, globSync, mkdirSync } from 'node:fs'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { type FileCoverage, NEVER_RAN, type ProgramCoverage, sooner } from '../../api/observing/coverage.ts'
import { lifePhases } from '../../api/observing/life-phases.ts'
import { required } from '../../foundation/required.ts'
import type { ProgramCode } from './code.ts'
import { plainName } from './names.ts'

/** The layout of `struct point` in native/faults/breakpoints.c, in bytes. */
const POINT = { offset: 0, reachedAt: 8, isCounted: 17, isFunction: 18, phases: 19, blocks: 20, size: 24 }
/**
 * A function is *regular* if it runs during this many of the first chain blocks that a process sees. The tracer stops
 * counting there, so native/faults/breakpoints.c has the same number.
 */
const REGULAR_BLOCKS = 3

/** What the points of a program mean. Each line and each function lists its points by their places in the table. */
interface PointLegend extends Omit<ProgramCoverage, 'files'> {
  readonly files: readonly (Pick<FileCoverage, 'path' | 'package'> & {
    readonly lines: readonly (readonly [line: number, ...points: number[]])[]
    readonly functions: readonly (readonly [name: string, line: number, ...points: number[]])[]
  })[]
}

export interface PointTable {
  /** The bytes that the tracer maps. */
  readonly bytes: Buffer
  /** A `PointLegend` as JSON; absent when no point is counted. */
  readonly legend: string | undefined
  /** The addresses of the points, in order. */
  readonly addresses: Float64Array
}

const folderIn = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'code')

/**
 * Returns a point for the start of each function, and for each instruction that stands for a line of the client's
 * own code.
 */
export function pointTableOf(code: ProgramCode, program: Pick<ProgramCoverage, 'id' | 'name'>): PointTable {
  const all = Float64Array.from([...code.functions, ...code.lines], ({ address }) => address).sort()
  const addresses = all.filter((address, index) => address !== all[index - 1])
  const places = new Map(addresses.entries().map(([place, address]) => [address, place]))
  const placeOf = (address: number): number => required(places.get(address), 'the point at', address)
  const names = new Map(code.functions.map(({ address, name }) => [address, name]))
  const bytes = Buffer.alloc(addresses.length * POINT.size)
  for (const [place, address] of addresses.entries()) {
    bytes.writeInt32LE(address - code.entry, place * POINT.size + POINT.offset)
    bytes[place * POINT.size + POINT.isFunction] = Number(names.has(address))
  }
  for (const { address } of code.lines) bytes[placeOf(address) * POINT.size + POINT.isCounted] = 1
  const placesOf = (codeLines: ProgramCode['lines']): number[] => codeLines.map(({ address }) => placeOf(address))
  const files: PointLegend['files'] = [...Map.groupBy(code.lines, ({ file }) => file)].map(([file, own]) => {
    const starts = own.filter(({ address }) => names.has(address))
    const functions = [
      ...Map.groupBy(starts, ({ address }) => plainName(required(names.get(address), 'the function at', address))),
    ]
    const lines = [...Map.groupBy(own, ({ line }) => line)].sort(([a], [b]) => a - b)
    return {
      path: file.path,
      package: file.package,
      lines: lines.map(([line, codeLines]) => [line, ...placesOf(codeLines)]),
      functions: functions.map(([name, codeLines]) => [
        name,
        required(codeLines[0], 'the start of function', name).line,
        ...placesOf(codeLines),
      ]),
    }
  })
  // The id also depends on the list of files, because coverages with the same id are merged file by file. The same
  // program can have a different list if `addr2line` gives no answer.
  const id = hash('sha256', JSON.stringify([program.id, files.map(({ path }) => path)])).slice(0, 16)
  const legend: PointLegend = { ...program, id, unit: code.unit, files }
  return { bytes, addresses, legend: files.length > 0 ? JSON.stringify(legend) : undefined }
}

/**
 * Writes the files of a program unless an earlier process of the node has left them, and returns the path of the table.
 */
export async function storePoints(dataDir: string, id: string, { bytes, legend }: PointTable): Promise<string> {
  const path = join(folderIn(dataDir), id)
  if (existsSync(path)) return path
  mkdirSync(folderIn(dataDir), { recursive: true })
  // The table is written last and atomically, because this process may be killed with its node.
  if (legend !== undefined) await writeFile(`${path}.json`, legend)
  await writeFile(`${path}.new`, bytes)
  await rename(`${path}.new`, path)
  return path
}

/** Returns what has run of each program since the node's first start. The times count from `since`. */
export async function readStoredCoverage(dataDir: string, since: number): Promise<ProgramCoverage[]> {
  const programs: ProgramCoverage[] = []
  for (const name of globSync('*.json', { cwd: folderIn(dataDir) })) {
    const path = join(folderIn(dataDir), name)
    const table = await readFile(path.replace(/\.json$/, '')).catch(() => undefined)
    if (table) programs.push(coverageOf(JSON.parse(await readFile(path, 'utf8')), table, since))
  }
  return programs
}

/** Combines a program's legend with the times and phases that the tracer has written into its table. */
function coverageOf({ files, ...program }: PointLegend, table: Buffer, since: number): ProgramCoverage {
  const timeOf = (place: number): number => {
    const at = table.readDoubleLE(place * POINT.size + POINT.reachedAt)
    return at === 0 ? NEVER_RAN : Math.max(0, Math.ceil(at - since))
  }
  const firstTime = (places: readonly number[]): number => places.map(timeOf).reduce(sooner)
  const phasesOf = (places: readonly number[]) =>
    lifePhases.filter((_, bit) => places.some(place => table.readUInt8(place * POINT.size + POINT.phases) & (1 << bit)))
  const isRegular = (place: number): boolean => table.readUInt8(place * POINT.size + POINT.blocks) >= REGULAR_BLOCKS
  return {
    ...program,
    files: files.map(({ lines, functions, ...file }) => ({
      ...file,
      lines: lines.map(([line]) => line),
      ranAfterMs: lines.map(([, ...places]) => firstTime(places)),
      functions: functions.map(([name, line, ...places]) => ({
        name,
        line,
        ranAfterMs: firstTime(places),
        during: phasesOf(places),
        ...(places.some(isRegular) && { isRegular: true as const }),
      })),
    })),
  }
}
