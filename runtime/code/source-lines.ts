// Finds where functions are written, with `addr2line` of GNU Binutils. A machine or an image without it gives
// no answer.

import { execFile } from 'node:child_process'
import { required } from '../../foundation/required.ts'
import { exemptFromFaults } from '../host/native.ts'

/** The time limit of `addr2line`. The client's first start waits for the answer. */
const WITHIN_MS = 20_000
const MAX_OUTPUT_BYTES = 256 * 1_024 * 1_024
/** The headers of the system, those of a C++ compiler in any folder, and the library of Rust with its crates. */
const OF_SYSTEM = /^\/(usr\/(include|lib)|rustc|rust\/deps|cargo\/registry\/[\da-f]{16})\/|\/include\/c\+\+\//

/** Matches the folder into which Cargo has unpacked a crate of a registry, or checked out a git repository. */
const CARGO_DOWNLOAD = /\/(?:registry\/src|git\/checkouts)\/[^/]+\/[^/]+/

export interface SourcePlace {
  readonly path: string
  readonly line: number
  readonly isOfSystem: boolean
  /** The folder of Cargo's download that has the file, if any. */
  readonly download: string | undefined
}

/** Returns the place of each address in the program's debug information, as far as it is found. Never rejects. */
export function findSourceLines(program: string, addresses: readonly number[]): Promise<(SourcePlace | undefined)[]> {
  return new Promise(resolve => {
    // `addr2line` is exempt from faults. Otherwise a tracer above this process would take it for a program of the
    // client, and wait for its table.
    const env = { ...process.env, ...exemptFromFaults }
    const options = { env, timeout: WITHIN_MS, maxBuffer: MAX_OUTPUT_BYTES }
    const child = execFile('addr2line', ['--addresses', '--inlines', '--exe', program], options, (error, output) =>
      resolve(
        error
          ? []
          : output
              .split(/^0x[\da-f]+\n/m)
              .slice(1)
              .map(outermostPlace),
      ),
    )
    child.stdin?.on('error', () => {}).end(addresses.map(address => `${address.toString(16)}\n`).join(''))
  })
}

/** A function may begin with inlined code, whose places come before its own. */
function outermostPlace(lines: string): SourcePlace | undefined {
  const [, path, line] =
    /^(?!\?\?)(.+):([1-9]\d*)( \(.*\))?$/.exec(
      required(lines.trimEnd().split('\n').at(-1), 'the last line of addr2line'),
    ) ?? []
  if (path === undefined) return undefined
  return { path, line: Number(line), isOfSystem: OF_SYSTEM.test(path), download: CARGO_DOWNLOAD.exec(path)?.[0] }
}
