// Reads the file to which the SDKs of Antithesis write a client's assertions: one JSON object a line.
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs'
import { z } from 'zod'
import { tryParseJson } from '../../../foundation/json/json.ts'

/**
 * One read is bounded, because the same file gets the client's guidance and events, of which there can be any amount.
 */
const MAX_READ_BYTES = 16 << 20
const MAX_LINE_BYTES = 1 << 20
/** A Go program that was built without cgo violates this assertion of the SDK at every start. */
const OF_GO_SDK = 'Go application under test compiled with CGO enabled'

const lineSchema = z.object({
  antithesis_assert: z.object({
    assert_type: z.string(),
    message: z.string(),
    hit: z.boolean(),
    must_hit: z.boolean().optional(),
    condition: z.boolean(),
    details: z.unknown().optional(),
    location: z.object({ file: z.string(), begin_line: z.number() }).optional().catch(undefined),
  }),
})

/** This is either a goal that a run should reach (`sometimes` or `reachable`), or the report of a violation. */
export type Assertion =
  | { readonly message: string; readonly isReached: boolean }
  | { readonly text: string; readonly lines: readonly string[] }

/** Returns a violation with its report, or the state of a `sometimes` or `reachable`. Other lines give undefined. */
function readAssertion(line: string): Assertion | undefined {
  const found = line.includes('"antithesis_assert"') && lineSchema.safeParse(tryParseJson(line)).data?.antithesis_assert
  if (!found || found.message === OF_GO_SDK) return undefined
  const { assert_type: type, message, hit, must_hit: mustHit, condition, details, location } = found
  if (type === 'sometimes' || (type === 'reachability' && mustHit)) return { message, isReached: hit && condition }
  // Without `hit`, the line only declares the assertion.
  if (!hit || condition) return undefined
  const what = `${type === 'reachability' ? 'unreachable' : 'always'} "${message}"`
  const place = location?.file ? `${location.file}:${location.begin_line}` : undefined
  const data = JSON.stringify(details ?? {})
  return {
    text: `${what}${place ? ` (${place.split('/').at(-1)})` : ''}`,
    lines: [what, ...(data === '{}' ? [] : [`details: ${data}`]), ...(place ? [`at ${place}`] : [])],
  }
}

export class AssertionFile {
  readonly #path: string
  /** The first line that has not been read begins at this byte. */
  #offset = 0

  constructor(path: string) {
    this.#path = path
  }

  /** Returns what was written since the last call, and when that was. @throws the system's error */
  read(): { readonly assertions: Assertion[]; readonly writtenAt: number } {
    // The file is opened without blocking, because a pipe in its place must not block the sidecar.
    const descriptor = openSync(this.#path, constants.O_RDONLY | constants.O_NONBLOCK)
    try {
      const { size, mtimeMs } = fstatSync(descriptor)
      // Older SDKs truncate the file, as when a script runs one program after another.
      const from = Math.max(size < this.#offset ? 0 : this.#offset, size - MAX_READ_BYTES)
      const buffer = Buffer.allocUnsafe(size - from)
      const bytes = buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, from))
      const wholeLines = bytes.lastIndexOf('\n') + 1
      this.#offset = from + (bytes.length - wholeLines > MAX_LINE_BYTES ? bytes.length : wholeLines)
      const lines = bytes.toString('utf8', 0, wholeLines).split('\n')
      return { assertions: lines.flatMap(line => readAssertion(line) ?? []), writtenAt: Math.round(mtimeMs) }
    } finally {
      closeSync(descriptor)
    }
  }
}
