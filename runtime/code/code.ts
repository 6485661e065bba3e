// The types that describe the functions and lines in a client's executable file, which coverage and failpoints need.
// All addresses are those in the file, before it is loaded.
import type { CodeUnit } from '../../api/observing/coverage.ts'

export interface CodeFunction {
  /** The name as the program's language prints it, such as `github.com/team/chain/store.(*DB).Commit`. */
  readonly name: string
  readonly address: number
}

export interface SourceFile {
  /** The path, which is relative to the client's repository if that is known. */
  readonly path: string
  readonly package: string
}

/** An instruction that runs when a line of the client's own code does. A line can have several. */
export interface CodeLine {
  readonly address: number
  readonly file: SourceFile
  readonly line: number
}

export interface ProgramCode {
  readonly unit: CodeUnit
  readonly entry: number
  /** All functions, also those of libraries. */
  readonly functions: readonly CodeFunction[]
  /** The names of functions that exist only inside their callers, where the program tells them. */
  readonly inlined: readonly string[]
  /**
   * The lines of the client's own code. The list is empty unless coverage was requested. If `unit` is `function`, it
   * has only the first line of each function.
   */
  readonly lines: readonly CodeLine[]
}

/** Trellis cannot see inside a program. The message continues a sentence that begins with the name of that program. */
export class OpaqueProgram extends Error {
  override readonly name = 'OpaqueProgram'
}
