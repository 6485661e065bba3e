import { expect, test } from 'vitest'
import type { LogLine } from '../../../api/observing/log-line.ts'
import { readLogMessage } from '../../../foundation/text/log-message.ts'
import { entriesOfNewKinds, logEntriesOf, newKindOf } from './log-kinds.ts'

const linesOf = (at: number, text: string, node = 'a'): LogLine[] =>
  text.split('\n').map((line, index) => ({ at: at + index, node, source: 'client', text: line }))

// In each line, `#` stands for a number and `@` for a word of its message.
test.each([
  [
    'CometBFT',
    'error',
    'E[2026-12-30|13:24:39.#] failed @ vote      module=consensus height=# err="write /tmp/#: no space"',
  ],
  ['Cosmos', 'info', '12:#PM INF Error @ to peer addr=30b4f#@10.99.0.1:26656 module=p2p'],
  ['geth', 'warn', 'WARN [12-30|13:45:12.#] Unclean @ detected       booted=2026-12-30T13:44:45+0000 age=#s'],
  ['btcd', 'error', '2026-12-30 13:34:11.# [ERR] BCDB: @ /data/00#.fdb: no space left on device'],
  [
    'Bitcoin Core',
    'warn',
    '2026-12-30T12:04:#Z connect() to 10.99.0.#:18444 failed after @(): Connection refused (111)',
  ],
  ['Bitcoin Core with levels', 'error', '2026-12-30T12:04:#Z [net:error] @ from peer=#'],
  ['monerod', 'warn', '2026-12-30 12:47:30.#\tW Failed to @ a transaction <9c4136f#>'],
  ['etcd', 'fatal', '2026-12-30 13:10:04.# C | etcdmain: cannot @ data directory'],
  [
    'etcd in JSON',
    'warn',
    '{"level":"warn","ts":"2026-12-30T13:10:04.#Z","msg":"lost @ connection","remote-peer-id":"#"}',
  ],
  ['logfmt', 'error', 'time=2026-12-30T13:10:04.#Z level=error msg="could not @ block #" peer=node-#'],
  ['pino', 'error', '{"level":50,"time":#,"msg":"request failed","err":{"message":"@ on port #"}}'],
  ['Python', 'warn', '2026-12-30 13:10:04,# - chain - WARNING - @ at height #'],
  ['Rust', 'error', '[2026-12-30T13:10:#Z ERROR chain::sync] @ after # ms'],
  ['Rust in JSON', 'info', '{"timestamp":"#","level":"INFO","fields":{"message":"@ block #"}}'],
  ['glog', 'error', 'E1230 13:10:04.#    # sync.go:#] @ block'],
  ['a plain print', 'info', '@ validator-# with # blocks'],
  ['only fields', 'info', 'action=@ height=#'],
])('reads the level and the kind of a line of %s', (_, level, form) => {
  const read = (number: string, word: string) => readLogMessage(form.replaceAll('#', number).replace('@', word))
  expect(read('17', 'store').level).toBe(level)
  expect(read('17', 'store').kind).toBe(read('408', 'store').kind)
  expect(read('17', 'store').kind).not.toBe(read('17', 'fetch').kind)
})

test.each([
  [
    'Go',
    'panic: no parent\n[signal SIGSEGV: segmentation violation]\n\ngoroutine 7 [running]:\nmain.(*Chain).reorg(0xc0, {0x1})\n\t/src/chain.go:12 +0x1d\ncreated by main.main in goroutine 1\n\t/src/main.go:3',
    'panic: no parent',
  ],
  ['Go in a further process', '[signer] panic: no key\n[signer] \tmain.go:3', '[signer] panic: no key'],
  [
    'Python',
    'Traceback (most recent call last):\n  File "node.py", line 3, in reorg\n    blocks[parent]\nKeyError: 7',
    'Traceback (most recent call last): KeyError: 7',
  ],
  [
    'Rust',
    "thread 'main' panicked at src/main.rs:2:5:\nno parent\nstack backtrace:\n   0: rust_begin_unwind\nnote: Some details are omitted",
    "thread 'main' panicked at src/main.rs:2:5: no parent",
  ],
  [
    'Node',
    "TypeError: no parent\n    at reorg (node.js:3:1) {\n  code: 'X'\n}\n\nNode.js v26.0.0",
    'TypeError: no parent',
  ],
])('a stack trace of %s is one entry, whatever other nodes write meanwhile', (_, trace, headline) => {
  const lines = [...linesOf(0, `${trace}\nstarting again`), ...linesOf(1, 'block 5', 'b')].sort((a, b) => a.at - b.at)
  expect(logEntriesOf(lines)).toMatchObject([
    { text: trace.replace('\n[signer] ', '\n'), headline },
    { node: 'b' },
    { text: 'starting again' },
  ])
})

test('lists the kinds that no client wrote before the first fault, the worst first, with their counts and nodes', () => {
  const lines = [
    ...linesOf(0, 'committed 1 block\nERROR no peers yet'),
    ...linesOf(
      100,
      'committed 20 blocks\nERROR no peers yet\nround 2 begins\n\u001b[31mERROR\u001b[0m bad vote 1',
      'b',
    ),
    ...linesOf(200, 'ERROR bad vote 2\nERROR bad vote 3\npanic: no parent'),
    { at: 300, node: 'a', source: 'trellis', text: 'client ended' } as const,
  ]
  expect(entriesOfNewKinds(logEntriesOf(lines), 100).map(alike => newKindOf(alike))).toMatchObject([
    { at: 202, text: 'panic: no parent', level: 'fatal', count: 1, nodes: ['a'] },
    { at: 103, node: 'b', text: 'ERROR bad vote 1', level: 'error', count: 3, nodes: ['b', 'a'] },
    { at: 102, text: 'round 2 begins', level: 'info' },
  ])
})
