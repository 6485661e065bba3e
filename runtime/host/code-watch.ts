// Tells the tracer where the lines and functions of a client's programs are, for coverage and for failpoints (ADR 20).
// The *tracer* is the native program that sets breakpoints in the client, and a *point* is the address of one.

import { createHash, hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type FileHandle, open, readlink } from 'node:fs/promises'
import { basename } from 'node:path'
import { type Coverage, MAX_COVERED_PROGRAMS } from '../../api/observing/coverage.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import { OpaqueProgram, type ProgramCode } from '../code/code.ts'
import { functionAddresses, whyNoFunction } from '../code/names.ts'
import { type PointTable, pointTableOf, readStoredCoverage, storePoints } from '../code/points.ts'
import type { NativeTracer } from './native.ts'

/** At most this many files are examined, because the scripts around a client may start many small programs. */
const MAX_SEEN_PROGRAMS = 256

/** The type of `readProgramCode`. It is passed in, so that only the bundles that run clients contain it. */
export type CodeReader = (
  file: FileHandle,
  name: string,
  packages: readonly string[] | undefined,
) => Promise<ProgramCode>

export interface CodeWatchOptions {
  readonly dataDir: string
  readonly read: CodeReader
  /** Present when the node has coverage: the packages that count besides the client's own. */
  readonly coverage?: { readonly packages: readonly string[] } | undefined
}

interface ReadProgram extends Omit<ProgramCode, 'lines'> {
  readonly table: PointTable
}

/** A program whose table the tracer has. The tracer knows it by its index in `#programs`. */
interface WatchedProgram extends ReadProgram {
  readonly id: string
  readonly name: string
}

/**
 * This cache is shared, because the nodes of one machine mostly run the same program, and so does each start of a node.
 */
const readPrograms = new RecentMap<string, Promise<ReadProgram>>(4)
const digests = new RecentMap<string, Promise<string>>(MAX_SEEN_PROGRAMS)

/** Tells whether a program is opaque because it runs another language, as in `node runs JavaScript`. */
const isOfInterpreter = (reason: string): boolean => / runs /.test(reason)

async function digestOf(file: FileHandle): Promise<string> {
  const digest = createHash('sha256')
  for await (const part of file.createReadStream({ start: 0, autoClose: false, highWaterMark: 2 ** 20 }))
    digest.update(part)
  return digest.digest('hex')
}

/** Reads each program that a client starts, and gives the tracer the table of its points. */
export class CodeWatch {
  readonly #tracer: NativeTracer
  readonly #options: CodeWatchOptions
  readonly #programs: WatchedProgram[] = []
  /**
   * Maps the identity of each file that a process has run to the number of its program, or to the reason why Trellis
   * cannot see inside it.
   */
  readonly #seen = new Map<string, number | string>()
  /** Maps the ids of the client's processes to what `#seen` has about their programs. Some may have ended. */
  readonly #processes = new Map<string, number | string>()
  /** The names of the functions at which failpoints wait, by their slots in the tracer. */
  readonly #awaited = new Map<number, string>()
  #started: Promise<void> | undefined
  /** The last error that kept a program from being watched. */
  #problem: string | undefined
  /** Programs are added one at a time. */
  #turn: Promise<unknown> = Promise.resolve()

  constructor(tracer: NativeTracer, options: CodeWatchOptions) {
    this.#tracer = tracer
    this.#options = options
    tracer.onNotice('process', pid => {
      const admitted = this.#inTurn(() => this.#programOfProcess(pid)).catch((error: NodeJS.ErrnoException) => {
        // A process that has ended meanwhile has no file.
        if (error.code !== 'ENOENT' && error.code !== 'ESRCH')
          this.#problem = `its program cannot be read: ${error.message}`
        return []
      })
      void admitted.then(program => tracer.request('continue', pid, ...program)).catch(() => {})
    })
  }

  /** Begins the watch if the node has coverage. A client that cannot be traced still starts. */
  async startCoverage(): Promise<void> {
    if (!this.#options.coverage) return
    await this.#start().catch((error: Error) => {
      this.#problem = error.message.replace(/^this fault/, 'that')
    })
  }

  /** Lets the failpoint in this slot wait at a function of each program that has it, also of those that start later. */
  async awaitFunction(slot: number, name: string): Promise<void> {
    await this.#start()
    await this.#inTurn(async () => {
      this.#awaited.set(slot, name)
      for (const number of this.#programs.keys()) await this.#setBreakpoints(slot, name, number)
    })
  }

  forget(slot: number): void {
    this.#awaited.delete(slot)
  }

  /**
   * Returns why no failpoint can wait at the function, with the fix; undefined if one can.
   * @throws Error with the tracer's reason
   */
  async whyNoFunction(name: string): Promise<string | undefined> {
    await this.#start()
    await this.#turn
    if (this.#programs.some(program => functionAddresses(program, name).length > 0)) return undefined
    // The largest program is the client, and the others are its helpers.
    const [client] = this.#programs.toSorted((a, b) => b.functions.length - a.functions.length)
    return client ? `${client.name} ${whyNoFunction(client, name)}` : this.#whyNoProgram()
  }

  /**
   * Returns what has run since the node's first start, with times from `since`; undefined when the node has
   * no coverage.
   */
  async coverage(since: number): Promise<Coverage | undefined> {
    if (!this.#options.coverage) return undefined
    const programs = (await readStoredCoverage(this.#options.dataDir, since)).slice(0, MAX_COVERED_PROGRAMS)
    const [other] = this.#programs
    const why = other
      ? `${other.name} has no code of its own; name it in \`chaos.coveredPackages\``
      : this.#whyNoProgram()
    if (programs.length === 0) return { programs, unseen: [why] }
    const names = programs.flatMap(({ files }) => files.map(file => file.package))
    const absent = this.#options.coverage.packages.filter(wanted => !names.some(name => name.startsWith(wanted)))
    const none = `${required(programs[0], 'the first program').name} has no package ${listed(absent, 3)}; correct \`chaos.coveredPackages\``
    return { programs, unseen: [...this.#whyPartlyHidden(), ...(absent.length > 0 ? [none] : [])] }
  }

  /**
   * Returns a warning if the programs that Trellis has read may only be helpers of the client. That is so if an
   * interpreter is running, or if only unreadable programs are. A shell that waits for a readable client causes none.
   */
  #whyPartlyHidden(): string[] {
    this.#forgetEndedProcesses()
    const running = [...this.#processes.values()]
    const reasons = running.filter(each => typeof each === 'string')
    const reason = reasons.find(isOfInterpreter) ?? (reasons.length === running.length ? reasons.at(-1) : undefined)
    return reason ? [`Trellis cannot see inside a process of the client: ${reason}`] : []
  }

  #forgetEndedProcesses(): void {
    for (const pid of this.#processes.keys()) if (!existsSync(`/proc/${pid}`)) this.#processes.delete(pid)
  }

  #whyNoProgram(): string {
    const reasons = [...this.#seen.values()].filter(each => typeof each === 'string')
    // An interpreter is taken to be the client. Otherwise the last program is, because a script starts its client last.
    const reason = this.#problem ?? reasons.find(isOfInterpreter) ?? reasons.at(-1)
    return `Trellis cannot see inside the client${reason ? `: ${reason}` : ', which has not run'}`
  }

  /** Asks the tracer, once, to report each program that the client starts. Rejects if there is no working tracer. */
  #start(): Promise<void> {
    this.#started ??= this.#tracer.problem().then(problem => {
      if (problem !== undefined) throw new Error(problem)
      return this.#tracer.request('code')
    })
    return this.#started
  }

  /**
   * Returns the number of the program that this process runs, and the inode of its file; nothing if that has no table.
   */
  async #programOfProcess(pid: string): Promise<(number | string)[]> {
    const file = await open(`/proc/${pid}/exe`)
    try {
      const { dev, ino, size, mtimeNs } = await file.stat({ bigint: true })
      const identity = `${dev} ${ino} ${size} ${mtimeNs}`
      if (!this.#seen.has(identity) && this.#seen.size < MAX_SEEN_PROGRAMS)
        this.#seen.set(identity, await this.#addProgram(file, identity))
      const number = this.#seen.get(identity)
      this.#forgetEndedProcesses()
      if (number !== undefined) this.#processes.set(pid, number)
      return typeof number === 'number' ? [number, `${ino}`] : []
    } finally {
      await file.close()
    }
  }

  /**
   * Gives the tracer the table of a program unless it has that. Returns its number, or why Trellis cannot see
   * inside it.
   */
  async #addProgram(file: FileHandle, identity: string): Promise<number | string> {
    const name = basename(await readlink(`/proc/self/fd/${file.fd}`)).replace(/ \(deleted\)$/, '')
    const id = await this.#idOf(file, identity)
    const known = this.#programs.findIndex(program => program.id === id)
    if (known >= 0) return known
    const number = this.#programs.length
    if (number >= MAX_COVERED_PROGRAMS) return `${name} comes after ${MAX_COVERED_PROGRAMS} other programs`
    try {
      const program = await this.#read(id, file, name)
      await this.#tracer.request('program', number, await storePoints(this.#options.dataDir, id, program.table))
      this.#programs.push({ ...program, id, name })
    } catch (error) {
      if (error instanceof OpaqueProgram) return `${name} ${error.message}`
      throw error
    }
    for (const [slot, awaited] of this.#awaited) await this.#setBreakpoints(slot, awaited, number)
    return number
  }

  /** Returns a name for the table that is the same in each container and pod with this program. */
  async #idOf(file: FileHandle, identity: string): Promise<string> {
    const digest = digests.get(identity) ?? digestOf(file)
    digests.set(identity, digest)
    digest.catch(() => digests.delete(identity))
    return hash('sha256', JSON.stringify([await digest, this.#options.coverage])).slice(0, 16)
  }

  #read(id: string, file: FileHandle, name: string): Promise<ReadProgram> {
    const { read, coverage } = this.#options
    const program =
      readPrograms.get(id) ??
      read(file, name, coverage?.packages).then(({ lines, ...code }) => ({
        ...code,
        table: pointTableOf({ ...code, lines }, { id, name }),
      }))
    readPrograms.set(id, program)
    // Programs that cannot be read leave the cache, so that the helpers of a script do not evict the client.
    program.catch(() => readPrograms.delete(id))
    return program
  }

  /** Has the tracer stop the failpoint in `slot` at every copy of the function `name` in the program `number`. */
  async #setBreakpoints(slot: number, name: string, number: number): Promise<void> {
    const program = required(this.#programs[number], 'program', number)
    for (const address of functionAddresses(program, name))
      await this.#tracer.request('function', slot, number, program.table.addresses.indexOf(address))
  }

  /** Runs `work` after all earlier work has ended. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    this.#turn = done.catch(() => {})
    return done
  }
}
