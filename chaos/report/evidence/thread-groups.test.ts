// test/process/thread-dumps.test.ts reads the dumps of real programs.

import { expect, test } from 'vitest'
import { dumpNote, processHeading, threadText } from '../../../api/observing/thread-dump.ts'
import { groupThreads } from './thread-groups.ts'

const goroutine = (id: number, state: string, call: string): string =>
  [
    `goroutine ${id} gp=0xc00${id} m=nil [${state}]:`,
    'runtime.gopark(0x0?, 0x0?)',
    '\t/go/src/runtime/proc.go:460 +0xce',
    `${call}(0xc000${id}, {0x1, 0x${id}})`,
    `\t/build/chain/store/store.go:12 +0x2${id}`,
    `created by main.main in goroutine ${id}`,
    '\t/build/chain/main.go:7 +0x1a\n\n',
  ].join('\n')

const dumpOf = (node: string, ...threads: string[]) => ({ node, text: processHeading(7, 'chain') + threads.join('') })

test('goroutines that differ only in ids, arguments and waiting times are one group', () => {
  const waiting = (id: number, since = '') => goroutine(id, `sync.Mutex.Lock${since}`, 'store.(*Store).Commit')
  expect(groupThreads([dumpOf('a', waiting(1, ', 3 minutes'), waiting(2)), dumpOf('b', waiting(3))]).groups).toEqual([
    {
      program: 'chain',
      state: 'sync.Mutex.Lock',
      frames: ['store.(*Store).Commit (store/store.go:12)', 'created by main.main (chain/main.go:7)'],
      names: new Set(),
      counts: new Map(Object.entries({ a: 2, b: 1 })),
      minutes: 3,
    },
  ])
})

test('a line that the client logs in the middle of a stack does not split its group', () => {
  const stack = goroutine(1, 'select', 'main.serve')
  const { groups } = groupThreads([dumpOf('a', stack, stack.replace('\n\t/build', '\nINFO new peer\n\t/build'))])
  expect(groups.map(({ counts }) => counts.get('a'))).toEqual([2])
})

test('the stacks that only the suspects have come first, and then those that wait for a lock or that run', () => {
  const idle = threadText('pool', 'WAITING', ['idle'])
  const shared = [idle, idle, threadText('miner', 'RUNNABLE', ['busy']), threadText('store', 'BLOCKED', ['locked'])]
  const dumps = [dumpOf('a', ...shared), dumpOf('b', ...shared, threadText('sync', 'WAITING', ['odd']))]
  const orderFor = (...suspects: string[]) => groupThreads(dumps, suspects).groups.map(({ frames }) => frames[0])
  expect(orderFor('b')).toEqual(['odd', 'locked', 'busy', 'idle'])
  expect(orderFor()).toEqual(['locked', 'busy', 'idle', 'odd'])
})

test('equal notes are listed once, with their nodes', () => {
  const { notes } = groupThreads(['a', 'b'].map(node => dumpOf(node, dumpNote('it gave\nno stacks'))))
  expect(notes).toEqual(new Map([['it gave no stacks', new Set(['a', 'b'])]]))
})

test('a deep recursion is cut', () => {
  const { groups } = groupThreads([dumpOf('a', threadText('main', 'running', Array(10_000).fill('again')))])
  expect(groups[0]?.frames).toHaveLength(128)
})
