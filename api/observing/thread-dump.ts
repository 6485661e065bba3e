// What the threads of a node were doing, as text (ADR 15). A sidecar writes it, and
// chaos/report/evidence/thread-groups.ts reads it. Each process has a heading, then notes for the reader, and then its
// threads as Go or the JVM prints them.

export interface ThreadDump {
  readonly node: string
  readonly text: string
}

export interface ThreadDumpOrder {
  /** Whether the node is about to be deleted, so that a signal may end it. */
  readonly mayEnd: boolean
}

export const THREADS_ROUTE = '/v1/threads'
/** A node's dump is cut after this many characters, which is enough for several thousand goroutines. */
export const MAX_DUMP_CHARS = 4 * 1_024 ** 2

export const DUMP_MARKS = { process: '# Process ', note: '# Note: ' } as const

/**
 * A thread whose stack is unknown gets a single frame: the kernel function in which it waits, followed by this text.
 */
export const IN_KERNEL = ' (in the kernel)'
/** This text stands in that frame if the kernel does not name its function either. */
export const UNKNOWN_PLACE = 'an unknown place'

/** Returns the line that begins the part of a process. */
export const processHeading = (pid: number, program: string): string => `${DUMP_MARKS.process}${pid}: ${program}\n`

/** Returns a line that tells the reader what is missing. */
export const dumpNote = (text: string): string => `${DUMP_MARKS.note}${text.replace(/\s+/g, ' ')}\n`

/** Returns a thread in the form of the JVM, for a runtime that has none of its own. The innermost frame comes first. */
export const threadText = (name: string, state: string, frames: readonly string[]): string =>
  `"${name}" ${state}\n${frames.map(frame => `\tat ${frame}\n`).join('')}\n`
