import { describe } from 'vitest'
import {
  all,
  headAt,
  lateTimers,
  type RecordChange,
  reporting,
  silent,
  testnet,
  unsampled,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { HISTORY_PAGE_BLOCKS, type OldBlock, pageStarts, type RunRecord } from '../../journal/record.ts'

const prunes = testnet({ prunes: true })
/** Changes the reading of node a. */
const read =
  (fields: Partial<RunRecord['history'][number]>): RecordChange =>
  run =>
    void Object.assign(run.history[0]!, fields)
const servedBefore =
  (change: Partial<OldBlock> = {}, problem?: string): RecordChange =>
  run => {
    const blocks = [{ hash: 'm2', height: 2, parent: 'm1', ...change }]
    run.historyBefore = { node: 'b', at: 19_000, blocks, ...(problem && { problem }) }
  }
const lacks =
  (from: number, to: number, nodes = ['a']): RecordChange =>
  ({ history }) => {
    for (const reading of history.filter(({ node }) => nodes.includes(node)))
      reading.blocks = reading.blocks.filter(({ height }) => height < from || height > to)
  }
/** Nothing but the readings says what the first blocks were. */
const longAgo = all(
  unsampled(0, 19_500),
  reporting(0, Infinity, names, ({ recent }) => ({ recent: recent!.slice(0, 5) })),
  run => void Object.assign(run, { events: run.events.filter(({ event }) => event.at > times.inject) }),
)

describe('changed blocks', () => {
  const served =
    (nodes: readonly string[], change: Partial<OldBlock>): RecordChange =>
    ({ history }) => {
      for (const { node, blocks } of history) if (nodes.includes(node)) Object.assign(blocks[1]!, change)
    }
  const other = (nodes: string[]) => served(nodes, { hash: 'other' })
  const counts = (nodes: string[], transactionCount: number, body?: string) => served(nodes, { transactionCount, body })
  /** Only b saw the body of the second block at once. */
  const hadThree: RecordChange = ({ events }) => {
    for (const { node, event } of events)
      if (node === 'b' && event.kind === 'block' && event.hash === 'm2') Object.assign(event, { transactions: 3 })
  }
  const stamped = (timestamp: number) => all(servedBefore({ timestamp: 2_000 }), served(names, { timestamp }))
  const hadOne = servedBefore({ transactionCount: 1, body: 'x' })
  /** At this time the node serves a block of the losing branch, which b and d followed until 41 s. */
  const lostBranch =
    (node: string, at: number): RecordChange =>
    ({ history }) =>
      void history.push({ node, at, blocks: [{ hash: 'r21', height: 21, parent: 'm20' }], upTo: 21 })
  const reached = 'a reorg reached the blocks that were read from b'
  testFinding('history', [
    ['another block on one node', 'proof', 'c serves other at height 2, where the chain has m2', other(['c'])],
    ['on all nodes', 'proof', 'a serves other at height 2', other(names)],
    ['below what the samples show', 'proof', 'c serves other at height 2, where a has m2', longAgo, other(['c'])],
    ['there, on all nodes', 'proof', 'block 3 of a is not the child of its block 2', longAgo, other(names)],
    ['another producer than in the events', 'proof', 'with another producer', served(names, { producer: 'other' })],
    ['no producer', 'passed', '40 old blocks', served(['a'], { producer: '' })],
    ['another time on all nodes', 'proof', 'block 2 with another time than b before the faults', stamped(2_001)],
    ['a time that the client has pruned', 'passed', '', stamped(0)],
    ['more transactions on all nodes', 'proof', 'but b before the faults with 1', hadOne, counts(names, 2)],
    ['other transactions on all nodes', 'proof', 'another list of transactions than b', hadOne, counts(names, 1, 'y')],
    ['the transactions that a block had', 'passed', '', hadThree, counts(names, 3, 'x')],
    ['a block without them', 'proof', 'c serves block 2 with 0 transactions, but it had 3', hadThree, counts(['c'], 0)],
    ['a block whose body all nodes got later', 'passed', '', counts(names, 1)],
    [
      'other counts below the events',
      'proof',
      '1 transaction, but a with 2',
      longAgo,
      counts(names, 2),
      counts(['c'], 1),
    ],
    [
      'as many, but others',
      'proof',
      /changed: c .* than a;/,
      counts(names, 3, 'x'),
      counts(['b'], 3),
      counts(['c'], 3, 'y'),
    ],
    ['a reading just before a reorg', 'missing-data', reached, lostBranch('b', 40_700)],
    ['the same after a missed answer', 'missing-data', reached, lostBranch('b', 40_700), silent(40_500, 41_000, ['b'])],
    ['a reorg on another node', 'proof', 'a serves r21', lostBranch('a', 40_700)],
    ['a reorg before the reading', 'proof', 'b serves r21', lostBranch('b', 41_000)],
    ['a reorg after it', 'missing-data', reached, lostBranch('b', 50_000), headAt(50_500, 51_000, ['b'], 'r25', 25)],
    [
      'a change beside a node that refuses',
      'proof',
      'b serves other',
      other(['b']),
      read({ blocks: [], problem: 'busy' }),
    ],
  ])
})

describe('lost blocks', () => {
  const refuses = (refusals: number) => read({ blocks: [], problem: 'busy', refusals })
  /** The nodes were asked for a chain that is older than the record, and has a block at every so many heights. */
  const long = (upTo: number, step = 1): RecordChange =>
    all(
      reporting(0, Infinity, names, ({ head }) => ({ head: { ...head, height: head.height + 5_000 } })),
      withoutEvents('block'),
      ({ history }) => {
        const blocks = pageStarts(upTo)
          .flatMap(start => Array.from({ length: HISTORY_PAGE_BLOCKS }, (_, index) => start + index))
          .filter(height => height <= upTo && height % step === 0)
          .map(height => ({ height, hash: `old${height}`, parent: `old${height - step}` }))
        for (const reading of history) Object.assign(reading, { upTo, blocks })
      },
    )
  const hole = 'a has lost history'
  testFinding('history', [
    ['the first blocks', 'promise', 'a has lost history: its oldest block is 6, but b served block 1', lacks(1, 5)],
    ['the same where the chain prunes', 'passed', '35 old blocks', lacks(1, 5), prunes],
    ['the same on all nodes', 'promise', 'b served block 2', longAgo, lacks(1, 5, names), servedBefore()],
    ['the same without a reading before the faults', 'promise', 'earlier it served block 1', lacks(1, 5, names)],
    ['all blocks on all nodes', 'promise', 'it serves no old block', lacks(1, 10, names), read({ upTo: 10 })],
    ['a chain that never had them', 'passed', '20 old blocks', longAgo, lacks(1, 5, names)],
    [
      'a hole in a page that was served, beside an error',
      'proof',
      'lacks block 3',
      lacks(3, 3),
      read({ problem: 'x' }),
    ],
    ['all blocks', 'promise', 'it serves no old block', lacks(1, 10)],
    ['a hole', 'proof', /a has lost history: .* block 3,/, lacks(3, 5)],
    ['a hole where the chain prunes', 'proof', hole, lacks(3, 5), prunes],
    ['a hole on all nodes, below the samples', 'proof', hole, longAgo, lacks(3, 5, names)],
    ['the newest blocks that were asked for', 'proof', hole, lacks(8, 10)],
    ['a chain that is longer than the pages', 'passed', '640 old blocks', long(1_000)],
    ['there, a hole inside a page on all nodes', 'proof', hole, long(1_000), lacks(330, 331, names)],
    ['there, a whole page', 'proof', /a has lost history: .* block 321,/, long(1_000), lacks(300, 400)],
    ['there, the end of a page', 'proof', hole, long(1_000), lacks(30, 100)],
    ['there, all but the last page', 'promise', 'its oldest block is 961', long(1_000), lacks(1, 900)],
    ['the same where the chain prunes, too', 'passed', '', long(1_000), lacks(1, 900), prunes],
    ['a hole where two pages meet, on all nodes', 'proof', hole, long(120), lacks(40, 41, names)],
    ['heights with gaps', 'passed', '', long(1_000, 7)],
    ['a hole between them on all nodes', 'proof', hole, long(1_000, 7), lacks(14, 14, names)],
    ['a page whose request failed', 'missing-data', 'timeout', long(120), lacks(41, 80), read({ problem: 'timeout' })],
    [
      'the same where the chain prunes, as well',
      'missing-data',
      'timeout',
      long(120),
      lacks(41, 80),
      read({ problem: 'timeout' }),
      prunes,
    ],
    ['an error for pruned blocks', 'passed', '', long(120), lacks(1, 80), read({ problem: 'pruned' }), prunes],
    [
      'the same with gaps in the heights',
      'passed',
      '',
      long(119, 7),
      lacks(1, 80),
      read({ problem: 'pruned' }),
      prunes,
    ],
    [
      'a node that refuses twice',
      'missing-data',
      /a did not serve its old blocks .*: busy/,
      refuses(2),
      servedBefore(),
    ],
    ['one that keeps refusing', 'promise', 'busy', refuses(3), servedBefore()],
    [
      'unless Trellis has exceeded its rate limit',
      'interrupted',
      'lift that limit',
      refuses(3),
      read({ problem: 'it answered HTTP 429' }),
    ],
    ['the same where only its peers show that it could serve', 'promise', 'busy', refuses(3)],
    ['the same on a late machine', 'promise', 'busy', refuses(3), servedBefore(), lateTimers(0, Infinity)],
    ['readings that failed before the faults too', 'missing-data', 'busy', refuses(3), servedBefore({}, 'busy')],
    ['nothing read', 'unmeasured', 'no old blocks', run => void run.history.splice(0)],
  ])
})
