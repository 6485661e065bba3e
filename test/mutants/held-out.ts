// Planted bugs for the style `rounds`. They are held out from the work on the search: do not read this file if you tune it.
// Each follows the kind of a public report, not its code. They log nothing. A block takes 400 ms.
import type { Rounds } from './chain/rounds.ts'
import type { Signed } from './chain/tally.ts'
import { BEHIND_BLOCKS, type Planted } from './planting.ts'

export type HeldOutBug = Planted & {
  readonly class: 'recovery' | 'build-up' | 'timers' | 'race'
  readonly report: string
  /** The `spec.faults` of an experiment that has failed because of the bug. One that relies on chance may also pass. */
  readonly shownBy: readonly object[]
}

const SYNC_SLOTS = 3
const QUEUED_MESSAGES = 256
const SEGMENT_BLOCKS = 160
const CHECK_MS = 30

const miners = (...indexes: number[]) => ({ names: indexes.map(index => `miner-${index}`) })
/** The proposer of the first round is the miner whose index is the height modulo four. */
const atCommit = (height: number, miner: number) => ({
  event: 'log',
  line: `committed block ${height}`,
  nodes: miners(miner),
})
const unevenLinks = (delay: string, jitter: string) => ({ name: 'uneven', duration: '60s', latency: { delay, jitter } })

/** Whether the node took part in the last height. One that joins late while a testnet starts did not. */
const hasJoined = ({ head, lastSigned }: Rounds): boolean => head.height > 0 && (lastSigned?.height ?? 0) >= head.height

export const heldOutBugs: Readonly<Record<string, HeldOutBug>> = {
  'recovery-1': {
    style: 'rounds',
    class: 'recovery',
    what: 'a start rebuilds the last commit from the precommits of round 0, so it fails if a later round decided the head',
    report: 'https://github.com/tendermint/tendermint/pull/4273',
    plant: ({ node, patch }) =>
      patch('replay', (replay, entries) => {
        if (node.head.round) throw new Error('the last commit has no quorum')
        replay(entries)
      }),
    shownBy: [
      { name: 'away', duration: '20s', select: miners(1), pause: {} },
      { name: 'crash', when: atCommit(25, 0), duration: '2s', select: miners(0), kill: {} },
    ],
  },
  'recovery-2': {
    style: 'rounds',
    class: 'recovery',
    what: 'the log is not synced and the signer keeps only its position, so votes that a power loss takes are never sent again',
    report: 'https://github.com/tendermint/tendermint/issues/8739',
    plant: ({ node, patch }) => {
      patch('syncWal', () => {})
      patch('restoreLastSigned', () => {
        if (node.lastSigned?.height === node.height) node.round = Math.max(node.round, node.lastSigned.round)
      })
    },
    shownBy: [
      { name: 'cut', duration: '8s', partition: { shape: 'groups', groups: [miners(0, 1).names, miners(2, 3).names] } },
      { name: 'outage', at: '3s', duration: '2s', select: miners(0, 1), powerLoss: {} },
    ],
  },
  'recovery-3': {
    style: 'rounds',
    class: 'recovery',
    what: 'a node without blocks resets its signer and ignores echoes of its messages, so it signs again if the height is still open',
    report: 'https://github.com/Telcoin-Association/telcoin-network/issues/391',
    plant: ({ node, patch }) => {
      patch('replay', (replay, entries) => {
        if (node.head.height === 0 && node.lastSigned?.height !== node.height) node.lastSigned = undefined
        replay(entries)
      })
      patch('hear', (hear, signed) => (signed.validator === node.name ? undefined : hear(signed)))
    },
    shownBy: [
      { name: 'stall', when: atCommit(29, 2), duration: '12s', select: miners(0, 1), pause: {} },
      { name: 'wipe', when: { height: 29, delay: '2s' }, duration: '1s', select: miners(2), kill: { wipe: true } },
    ],
  },

  'build-up-1': {
    style: 'rounds',
    class: 'build-up',
    what: 'each long catch-up leaves an obsolete request in one of three slots, and without a free slot a node requests no blocks',
    report: 'https://github.com/ProvableHQ/snarkOS-fork/pull/5',
    plant: ({ node, patch }) => {
      let taken = 0
      patch('adopt', (adopt, chain) => {
        if (chain.length - node.chain.length >= BEHIND_BLOCKS) taken++
        adopt(chain)
      })
      patch('attach', (attach, branch) => {
        const wanted = attach(branch)
        return taken < SYNC_SLOTS ? wanted : undefined
      })
    },
    shownBy: [
      {
        name: 'cut',
        duration: '6s',
        repeat: { every: '10s', times: 4 },
        select: miners(3),
        partition: { shape: 'isolate' },
      },
    ],
  },
  'build-up-2': {
    style: 'rounds',
    class: 'build-up',
    what: 'messages for a silent peer wait in a queue of 256; when it is full, consensus blocks with the lock that would empty it',
    report: 'https://github.com/tendermint/tendermint/issues/8903',
    plant: ({ patch }) => {
      const queued = new Map<string, number>()
      const isBlocked = (): boolean => queued.values().some(length => length >= QUEUED_MESSAGES)
      const enqueue = (): void => {
        for (const [peer, length] of queued) queued.set(peer, length + 1)
      }
      patch('publish', (publish, signed) => {
        publish(signed)
        enqueue()
      })
      patch('announce', announce => {
        announce()
        enqueue()
      })
      patch('tick', tick => (isBlocked() ? undefined : tick()))
      patch('receive', (receive, message) => {
        if (isBlocked()) return undefined
        queued.set(message.from, 0)
        return receive(message)
      })
    },
    shownBy: [{ name: 'down', duration: '42s', select: miners(3), kill: {} }],
  },
  'build-up-3': {
    style: 'rounds',
    class: 'build-up',
    what: 'a process caches its blocks in segments of 160, and an answer ends with its segment, so no catch-up crosses that border',
    report: 'https://github.com/cockroachdb/cockroach/issues/36353',
    plant: ({ node, patch }) => {
      let firstCached = 0
      patch('start', start => {
        start()
        firstCached = node.height
      })
      const segmentOf = (height: number): number => Math.floor(Math.max(0, height - firstCached) / SEGMENT_BLOCKS)
      patch('message', (message, fromHeight) => {
        const { blocks, ...rest } = message(fromHeight)
        return { ...rest, blocks: blocks.filter(({ height }) => segmentOf(height) === segmentOf(blocks[0]!.height)) }
      })
    },
    shownBy: [{ name: 'down', when: { height: 165 }, duration: '4s', select: miners(3), kill: {} }],
  },

  'timers-1': {
    style: 'rounds',
    class: 'timers',
    what: 'the time of a node never goes back, so after its clock was far ahead, its peers refuse all its blocks',
    report: 'https://github.com/tronprotocol/java-tron/issues/6935',
    plant: ({ patch }) => {
      let latest = 0
      patch('wallNow', wallNow => {
        latest = Math.max(latest, wallNow())
        return latest
      })
    },
    shownBy: [{ name: 'ahead', duration: '4s', select: miners(1), clock: { ahead: '1h' } }],
  },
  'timers-2': {
    style: 'rounds',
    class: 'timers',
    what: 'the ticker waits for the timeout of a step by the wall clock, so a step back in that time stops all timeouts of the node',
    report: 'https://github.com/logcabin/logcabin/issues/90',
    plant: ({ node, patch }) => {
      let sleepsUntil = 0
      patch('tick', tick => {
        if (node.wallNow() < sleepsUntil) return
        tick()
        sleepsUntil = node.step !== 'wait' && node.timers.size > 0 ? node.wallNow() : 0
      })
    },
    shownBy: [
      { name: 'down', duration: '12s', select: miners(3), kill: {} },
      { name: 'ahead', when: atCommit(22, 1), duration: '4300ms', select: miners(1), clock: { ahead: '10m' } },
    ],
  },
  'timers-3': {
    style: 'rounds',
    class: 'timers',
    what: 'a block that is proposed again must still be as fresh as in its first round, so a lock that gets too old halts the chain',
    report: 'https://github.com/cometbft/cometbft/pull/1206',
    plant: ({ node, patch }) =>
      patch(
        'isReady',
        (isReady, proposal) =>
          isReady(proposal) && (proposal.validRound < 0 || node.isTimely(proposal.block, proposal.validRound)),
      ),
    shownBy: [unevenLinks('400ms', '300ms')],
  },

  'race-1': {
    style: 'rounds',
    class: 'race',
    what: 'when the last precommit of a round arrives after the next round began, the node commits the proposal of the new round',
    report: 'https://github.com/tendermint/tendermint/issues/304',
    plant: ({ node, patch }) =>
      patch('commit', (commit, decided) =>
        commit({ ...decided, block: node.tally.proposal(Math.max(node.round, decided.round))!.block }),
      ),
    shownBy: [unevenLinks('400ms', '300ms')],
  },
  'race-2': {
    style: 'rounds',
    class: 'race',
    what: 'the signer is asked before the 30 ms in which a proposal is checked; if the timeout fires meanwhile, the node prevotes twice',
    report: 'https://github.com/circlefin/malachite/pull/864',
    plant: ({ node, patch }) => {
      let check: { readonly prevote: Signed; readonly endsAt: number } | undefined
      const isChecking = (): boolean => check?.prevote.height === node.height && check.prevote.round === node.round
      patch('isReady', (isReady, proposal) => {
        if (!hasJoined(node)) return isReady(proposal)
        return !isChecking() && isReady(proposal)
      })
      patch('vote', (vote, kind, hash) => {
        const prevote = { kind, height: node.height, round: node.round, validator: node.name, hash }
        if (kind !== 'prevote' || hash === null || !hasJoined(node) || !node.maySign(prevote)) return vote(kind, hash)
        check = { prevote, endsAt: node.timerNow() + CHECK_MS }
      })
      patch('tick', tick => {
        tick()
        if (!check || node.timerNow() < check.endsAt) return
        const prevote = isChecking() && node.step !== 'precommit' ? check.prevote : undefined
        check = undefined
        if (!prevote) return
        node.step = 'prevote'
        node.lastSigned = undefined
        node.publish(prevote)
        node.advance()
      })
    },
    shownBy: [unevenLinks('400ms', '300ms')],
  },
  'race-3': {
    style: 'rounds',
    class: 'race',
    what: 'a prevote of a later round that overtakes the own precommit is compared with those of this round, which gives false evidence',
    report: 'https://github.com/tendermint/tendermint/issues/5200',
    plant: ({ node, patch }) =>
      patch('hear', (hear, signed) => {
        const { kind, height, round, validator, hash } = signed
        const hasOvertaken =
          kind === 'prevote' && height === node.height && round > node.round && node.step !== 'precommit'
        const hasVoted = (sameHash?: string | null): boolean =>
          node.tally.signers(node.round, kind, sameHash).includes(validator)
        if (hasOvertaken && hasJoined(node) && hasVoted() && !hasVoted(hash)) node.accuse(validator)
        hear(signed)
      }),
    shownBy: [25, 34, 43, 52, 61].map(height => ({
      name: `late-${height}`,
      when: atCommit(height, (height + 1) % 4),
      duration: '2s',
      select: miners((height + 1) % 4),
      pause: {},
    })),
  },
}
