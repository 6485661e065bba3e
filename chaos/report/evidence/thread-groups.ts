// Reads the thread dumps of a run (api/observing/thread-dump.ts), and groups the threads that have the same stack. This
// file is pure.

import { DUMP_MARKS, IN_KERNEL, type ThreadDump, UNKNOWN_PLACE } from '../../../api/observing/thread-dump.ts'

export interface ThreadGroup {
  readonly program: string
  readonly state: string
  /** The innermost frame comes first. Arguments and addresses are left out. */
  readonly frames: readonly string[]
  /** These are the names of the threads. Goroutines have none. */
  readonly names: Set<string>
  /** This has the number of the threads on each node. */
  readonly counts: Map<string, number>
  /** This is the longest wait that Go has reported. */
  minutes: number
}

export interface GroupedThreads {
  /** The groups that are most likely the cause come first. */
  readonly groups: readonly ThreadGroup[]
  /** Each note says what is missing or remarkable, and has the nodes to which it applies. */
  readonly notes: ReadonlyMap<string, ReadonlySet<string>>
}

interface Thread extends Pick<ThreadGroup, 'program' | 'minutes'> {
  readonly name: string | undefined
  state: string
  frames: string[]
}

/** A runtime that prints more frames is in a deep recursion. */
const MAX_FRAMES = 128

const GOROUTINE = /^goroutine \d+ [^[]*\[([^,\]]+)(?:, (\d+) minutes)?/
const GO_CALL = /^(?:created by (\S+).*|(\S+)\([^()]*\))$/
const GO_PLACE = /^\t(?:.*\/)?([^/]+\/[^/]+:\d+)(?: |$)/
/**
 * This matches the frames of Go's own runtime. Only a dump after a signal has them, so they are left out, and with them
 * the goroutines that have no other frames.
 */
const OF_GO_RUNTIME = /^(?:created by )?(?:runtime\.|internal\/|unique\.)/
const NAMED_THREAD = /^"(.*)" (.*)$/
const JVM_STATE = /^\s+java\.lang\.Thread\.State: (.+)/
const FRAME = /^\t(?:at (.+)|(- .+))/
const JVM_DEADLOCK = 'Found one Java-level deadlock'
/**
 * A blocked thread waits for a lock or for the disk, and a busy thread runs. All others wait for work, as most healthy
 * threads do.
 */
const STATES = { blocked: /Mutex|semacquire|BLOCKED|disk|stopped/, busy: /^runn(?:ing|able)/i }

/** Returns the threads of all dumps in groups. `suspects` are the nodes that the verdict names. */
export function groupThreads(dumps: readonly ThreadDump[], suspects: readonly string[] = []): GroupedThreads {
  const groups = new Map<string, ThreadGroup>()
  const notes = new Map<string, Set<string>>()
  for (const { node, text } of dumps) {
    const read = readDump(text)
    for (const note of read.notes) notes.getOrInsert(note, new Set()).add(node)
    for (const { name, ...thread } of read.threads) {
      const key = [thread.program, thread.state, ...thread.frames].join('\n')
      const group = groups.getOrInsert(key, { ...thread, names: new Set(), counts: new Map() })
      if (name !== undefined) group.names.add(name)
      group.counts.set(node, (group.counts.get(node) ?? 0) + 1)
      group.minutes = Math.max(group.minutes, thread.minutes)
    }
  }
  const isOnlyOfSuspects = ({ counts }: ThreadGroup): boolean => counts.keys().every(node => suspects.includes(node))
  const ranked = [...groups.values()].sort(
    (a, b) =>
      Number(isOnlyOfSuspects(b)) - Number(isOnlyOfSuspects(a)) ||
      urgencyOf(b) - urgencyOf(a) ||
      threadCountOf(b) - threadCountOf(a),
  )
  return { groups: ranked, notes }
}

/**
 * Returns what a dump shows at best: the stacks of a program, only where the threads wait in the kernel, or no thread.
 */
export function depthOf({ text }: ThreadDump): 'stacks' | 'kernel' | 'none' {
  const frames = readDump(text).threads.flatMap(({ frames }) => frames)
  if (frames.some(frame => frame !== UNKNOWN_PLACE && !frame.endsWith(IN_KERNEL))) return 'stacks'
  return frames.length > 0 ? 'kernel' : 'none'
}

export const threadCountOf = ({ counts }: ThreadGroup): number => counts.values().reduce((sum, count) => sum + count, 0)

/** Ranks a group by its state: 2 if it is blocked, 1 if it is busy, and 0 if it waits for work. */
function urgencyOf({ state, frames }: ThreadGroup): number {
  if (STATES.blocked.test(state)) return 2
  // The JVM reports a thread that waits for the network as runnable.
  return Number(STATES.busy.test(state) && !frames[0]?.includes('Native Method'))
}

/**
 * Reads the threads of one dump. It skips all lines that it does not know, because a client may log while its runtime
 * prints the dump.
 */
function readDump(text: string): { threads: Thread[]; notes: string[] } {
  const threads: Thread[] = []
  const notes: string[] = []
  let program = ''
  let thread: Thread | undefined
  let goCall: string | undefined
  const begin = (name: string | undefined, state = '', minutes = '0'): Thread => {
    const begun = { program, name, state, minutes: Number(minutes), frames: [] }
    threads.push(begun)
    return begun
  }
  for (const line of text.split('\n')) {
    const goroutine = GOROUTINE.exec(line)
    const named = NAMED_THREAD.exec(line)
    if (line.startsWith(DUMP_MARKS.process)) program = line.slice(line.indexOf(': ') + 2)
    else if (line.startsWith(DUMP_MARKS.note)) notes.push(line.slice(DUMP_MARKS.note.length))
    else if (line.startsWith(JVM_DEADLOCK)) notes.push('the JVM has found a deadlock')
    else if (goroutine) thread = begin(undefined, goroutine[1], goroutine[2])
    else if (named) thread = begin(named[1], named[2])
    else if (line === '') thread = undefined
    else if (thread?.name !== undefined) {
      // A named thread is in the JVM's format. The ids of its locks are removed, so that equal stacks match.
      thread.state = JVM_STATE.exec(line)?.[1] ?? thread.state
      const [, call, lock] = FRAME.exec(line) ?? []
      const frame = call ?? lock?.replace(/ +<[^>]*>/, '')
      if (frame) thread.frames.push(frame)
    } else if (thread) {
      // Go writes each frame in two lines: first the call, and then its file and line.
      const place = GO_PLACE.exec(line)?.[1]
      if (place && goCall && !OF_GO_RUNTIME.test(goCall)) thread.frames.push(`${goCall} (${place})`)
      if (line.includes('stack unavailable')) thread.frames.push(line.trim())
      const [, creator, call] = GO_CALL.exec(line) ?? []
      goCall = creator ? `created by ${creator}` : (call ?? goCall)
    }
  }
  // Threads without frames are dropped, and so is the goroutine that writes the dump.
  const isOwn = ({ frames }: Thread): boolean => frames.length > 0 && !frames[0]?.startsWith('runtime/pprof.')
  return { threads: threads.filter(isOwn).map(each => ({ ...each, frames: each.frames.slice(0, MAX_FRAMES) })), notes }
}
