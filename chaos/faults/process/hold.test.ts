// What a held thread explains, and what it does not.

import {
  all,
  ends,
  lastWindow,
  type RecordChange,
  restarted,
  silent,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { failpointId } from '../../model/triggers.ts'

type Case = Parameters<typeof testFinding>[1][number]

const where = 'in one thread at Store.Save'
const AFTER_FAULTS = 44_000

/** A thread of the node is held from one time to the other. */
const held =
  (node: string, from: number, to: number): RecordChange =>
  run => {
    const id = failpointId(run.experiment.name, 'cut')
    withEvent(node, { kind: 'failpoint', at: from, id, where, height: 19, threadUntil: from + 60_000 })(run)
    withEvent(node, { kind: 'released', at: to, id })(run)
  }

/** The fault of the run is a hold of `b`. */
const hold: RecordChange = run => {
  const when = { event: 'function', name: 'Store.Save', delayMs: 0 } as const
  const fault = {
    ...run.experiment.faults[0]!,
    when,
    select: { pick: 'event-node' },
    action: { kind: 'hold' },
  } as const
  run.experiment = { ...run.experiment, faults: [fault] }
  run.starts = [
    { fault: 'cut', cause: { at: times.inject, node: 'b', height: 19, heldAt: where }, picked: { nodes: ['b'] } },
  ]
  lastWindow({ targets: ['b'], sides: [], counters: [] })(run)
}
const heldThroughout = all(hold, held('b', times.inject, times.lifted))
const crashes = (node: string, at: number) => all(ends([node], at), restarted([node], at + 100))
/** The node does not end within five seconds of its signal, and is killed at this time. */
const hangsInShutdown =
  (node: string, at: number): RecordChange =>
  run => {
    crashes(node, at)(run)
    Object.assign(run.exits!.at(-1)!, { askedBy: 'experiment', sent: ['SIGTERM', 'SIGKILL'], tookMs: 5_000 })
  }
const alarm = (name: string, at: number, text = 'stuck') =>
  withEvent('b', { kind: 'alarm', at, name, text, lines: [text] })

testFinding('effect', [
  ['a thread is held', 'passed', 'hold of b for 20.1 s', heldThroughout],
  ['it went on too early', 'no-effect', 'was over before the fault began', hold, held('b', 19_000, 19_900)],
  ['the node reports no hold', 'no-effect', 'b has reported no hold', hold],
])

testFinding('crash', [
  ['late in a hold', 'interrupted', 'a watchdog may end a sound client', heldThroughout, crashes('b', 25_000)],
  ['at the start of a hold', 'proof', 'b crashed', heldThroughout, crashes('b', times.inject + 400)],
  ['right after a long hold', 'interrupted', 'a watchdog', heldThroughout, crashes('b', times.lifted + 20)],
  ['a while after a long hold', 'proof', 'b crashed', heldThroughout, crashes('b', times.lifted + 1_500)],
  [
    'right after a short hold',
    'proof',
    '620 ms before, Trellis had held it in one thread at Store.Save',
    held('b', 25_000, 25_600),
    crashes('b', 25_620),
  ],
  ...[
    'fatal error: concurrent map writes',
    'panic: runtime error: invalid memory address or nil pointer dereference',
    'SIGSEGV: segmentation violation',
    'panic: send on closed channel',
    'panic: assignment to entry in nil map',
    'panic: sync: negative WaitGroup counter',
    'fatal error: sync: unlock of unlocked mutex',
    'range end index 9 out of range for slice of length 8',
    'free(): double free detected in tcache 2',
    'malloc(): corrupted top size',
    'realloc(): invalid pointer',
    'munmap_chunk(): invalid pointer',
    '*** stack smashing detected ***: terminated',
    '*** buffer overflow detected ***: terminated',
  ].map((words): Case => [`${words} late in a hold`, 'proof', words, heldThroughout, ends(['b'], 25_000, 2, words)]),
  [
    'with the hint that LeakSanitizer gives at every traced exit',
    'interrupted',
    'a watchdog',
    heldThroughout,
    ends(['b'], 25_000, 1, '==9==HINT: LeakSanitizer does not work under ptrace (strace, gdb, etc)'),
  ],
  [
    'with a panic late in a hold',
    'interrupted',
    'a watchdog',
    heldThroughout,
    alarm('panic', times.lifted - 50),
    ends(['b'], times.lifted + 100, 2, 'stuck'),
  ],
  ['a shutdown that waits for a hold', 'interrupted', 'had held', heldThroughout, hangsInShutdown('b', 28_000)],
  ['a shutdown that hangs after a hold', 'promise', 'b', heldThroughout, hangsInShutdown('b', times.lifted + 6_000)],
  ['of another node', 'proof', 'c crashed', heldThroughout, crashes('c', 25_000)],
  ['late in a hold and again later', 'proof', 'b crashed', heldThroughout, crashes('b', 25_000), crashes('b', 30_000)],
])

testFinding('alarms', [
  [
    'a panic late in a hold',
    'interrupted',
    'a watchdog may end a sound client',
    heldThroughout,
    alarm('panic', 25_000),
  ],
  ['a memory error late in a hold', 'proof', 'index', heldThroughout, alarm('panic', 25_000, 'runtime error: index')],
  ['a race late in a hold', 'proof', 'stuck', heldThroughout, alarm('race', 25_000)],
])

const hangs = silent(AFTER_FAULTS, AFTER_FAULTS + 9_000, ['c'])
testFinding('responsive', [
  [
    'a node is silent while its thread is held',
    'passed',
    '',
    held('c', AFTER_FAULTS - 500, AFTER_FAULTS + 9_000),
    hangs,
  ],
  ['it stays silent after a brief hold', 'promise', 'c hung', held('c', AFTER_FAULTS - 500, AFTER_FAULTS - 450), hangs],
])
