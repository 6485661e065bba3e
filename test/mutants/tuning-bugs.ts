// The bugs of the style `rounds` on which the search was tuned. Their author knew how the search draws faults, so
// finding them does not count in the benchmark.
import type { Planted } from './planting.ts'

export const tuningBugs: Readonly<Record<string, Planted>> = {
  'proposes-before-storing': {
    style: 'rounds',
    what: 'a proposal goes to the peers before it is stored',
    plant({ node, patch }) {
      patch('publish', (publish, signed) => {
        if (signed.kind === 'proposal' && node.maySign(signed))
          node.broadcast({ from: node.name, blocks: [], pool: [], votes: [signed] })
        publish(signed)
      })
    },
  },
  'replays-no-lock': {
    style: 'rounds',
    what: 'a restart goes on in the next round, without the lock and the votes',
    plant({ node, patch }) {
      patch('replay', () => {
        if (node.lastSigned?.height === node.height) node.round = node.lastSigned.round + 1
      })
    },
  },
  'replays-round-zero': {
    style: 'rounds',
    what: 'a node cannot start from a log that is past the second round',
    plant({ node, patch }) {
      patch('replay', (replay, entries) => {
        replay(entries)
        if (node.round >= 2) throw new Error('the log has a round that is not next')
      })
    },
  },
  'leaks-sync-slots': {
    style: 'rounds',
    what: 'each catch-up keeps one of twelve slots for good',
    plant({ node, patch }) {
      let used = 0
      patch('prefers', (prefers, chain) => prefers(chain) && (chain.length - node.chain.length < 2 || ++used <= 12))
    },
  },
  'counts-late-ticks': {
    style: 'rounds',
    what: 'the timers stop for good after eight late ticks',
    plant({ patch }) {
      let last = performance.now()
      let late = 0
      patch('tick', tick => {
        late += Number(performance.now() - last > 1_500)
        last = performance.now()
        if (late < 8) tick()
      })
    },
  },
  'old-chain-too-large': {
    style: 'rounds',
    what: 'a node cannot start with more than 300 blocks',
    plant({ patch }) {
      patch('loadChain', load => {
        const chain = load()
        if (chain.length > 300) throw new Error('the index does not fit')
        return chain
      })
    },
  },
  'timers-by-wall-clock': {
    style: 'rounds',
    what: 'timeouts follow the wall clock, which may jump back',
    plant: ({ patch }) => patch('timerNow', () => Date.now()),
  },
  'ignores-its-lock': {
    style: 'rounds',
    what: 'a new round drops the lock and the valid block',
    plant({ node, patch }) {
      patch('enterRound', (enter, round) => {
        if (round > node.round) node.locked = node.valid = undefined
        enter(round)
      })
    },
  },
  'late-proposal': {
    style: 'rounds',
    what: 'a proposal that comes after a quorum of precommits for it hits an assertion',
    plant({ node, patch }) {
      patch('record', (record, signed) => {
        const isNew = signed.kind === 'proposal' && !node.tally.proposal(signed.round)
        if (isNew && signed.round < node.round) throw new Error('a proposal of a past round')
        record(signed)
      })
    },
  },
}
