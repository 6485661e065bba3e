// Planted bugs that need a fault within a short window, or two faults that meet. No experiment of the library is sure to show them, so
// only a search looks for them. They log nothing, because a search must find them by their effect. A block takes 300 ms.
import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs'
import type { Replica } from './chain/replica.ts'
import type { Turns } from './chain/turns.ts'
import { laterRaces } from './later-races.ts'
import { BEHIND_BLOCKS, hang, type Planted, type Site } from './planting.ts'

/** A catch-up takes a step for each missing block, and larger steps where that would be more than `MAX_STEPS`. */
const STEP_MS = 30
const MAX_STEPS = 32
/** Older blocks move to the freezer. */
const RECENT_BLOCKS = 200

/** Makes a node that is behind request its blocks from one peer, step by step. After `timeoutMs` without an answer it begins again. */
function catchUpInSteps({ node, patch }: Site<Turns>, timeoutMs: number, onChange = (_isCatchingUp: boolean) => {}) {
  let request: { peer: string; height: number; blocks: number; at: number } | undefined
  patch('receive', (receive, message) => {
    const { from, blocks, wanted } = message
    const missing = (): number => (blocks.at(-1)?.height ?? 0) - node.head.height
    if (request?.peer === from && request.height === blocks[0]?.height) {
      hang(STEP_MS)
      receive({ ...message, blocks: blocks.slice(0, request.blocks) })
    } else if (request && performance.now() - request.at < timeoutMs)
      return wanted === undefined ? undefined : node.message(wanted)
    const isBehind = missing() >= (request ? 2 : BEHIND_BLOCKS)
    if (isBehind !== (request !== undefined)) onChange(isBehind)
    const size = request?.blocks ?? Math.ceil(missing() / MAX_STEPS)
    request = isBehind ? { peer: from, height: node.chain.length, blocks: size, at: performance.now() } : undefined
    return request ? { ...node.message(), wanted: request.height } : receive(message)
  })
}

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0

export const races: Readonly<Record<string, Planted>> = {
  'block-before-state': {
    style: 'turns',
    what: 'a stored block counts as executed, but its state is written 20 ms later',
    plant: ({ node, patch }) => {
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        hang(20)
        node.save('state', node.balances)
      })
      patch('start', start => {
        start()
        node.balances = node.load('state') ?? {}
      })
    },
  },
  'sends-before-storing': {
    style: 'turns',
    what: 'a proposal and its vote are stored 60 ms after they were sent, so a proposer that crashes then signs a second block',
    plant: ({ node, patch }) =>
      patch('save', (save, file, value) => {
        const { round, proposal, vote } = node.ballot
        if (file === 'votes' && vote?.round === round) {
          node.announce()
          hang(60)
        } else if (file === 'votes' && proposal?.round === round) return
        save(file, value)
      }),
  },
  'forgets-its-lock': {
    style: 'turns',
    what: 'a restart goes on in the next round without the lock, although the proposer commits 60 ms before the others',
    plant: ({ node, patch }) => {
      // The proposer has executed its block already.
      patch('adopt', (adopt, chain) => {
        if (chain.at(-1)!.producer !== node.name) hang(60)
        adopt(chain)
      })
      patch('start', start => {
        start()
        const { height, round, vote } = node.ballot
        if (!vote || height !== node.chain.length) return
        node.ballot = { height, round: round + 1 }
        node.save('votes', node.ballot)
      })
    },
  },
  'crash-in-catch-up': {
    style: 'turns',
    what: 'a catch-up flushes the state only at its end, and a start cannot replay more than one block',
    plant: site => {
      const { node, patch } = site
      catchUpInSteps(site, 1_000, isCatchingUp => node.save('flushed', isCatchingUp ? node.head.height : null))
      patch('stop', () => node.save('flushed', null))
      patch('start', start => {
        start()
        const flushed = node.load<number | null>('flushed') ?? node.head.height
        if (node.head.height > flushed + 1)
          throw new Error(`the store is at height ${node.head.height}, but the state at ${flushed}`)
        node.save('flushed', null)
      })
    },
  },
  'sync-peer-leaves': {
    style: 'turns',
    what: 'a request for blocks has no timeout, so a node waits for good when the connection ends during its catch-up',
    plant: site => catchUpInSteps(site, Number.POSITIVE_INFINITY),
  },
  'late-vote': {
    style: 'turns',
    what: 'a restart loads only the newest validator set, and a late vote of a peer that was away needs an older one',
    plant: ({ node, patch }) => {
      let oldest = 0
      patch('start', start => {
        start()
        oldest = node.head.height
      })
      patch('count', (count, from, votes) => {
        const { height, vote } = votes as Turns['ballot']
        if (vote && height < oldest) throw new Error(`no validator set for height ${height}`)
        count(from, votes)
      })
    },
  },
  'appends-to-torn-log': {
    style: 'turns',
    what: 'a record takes two writes, 25 ms apart; recovery skips a torn one but leaves it there, so the start after that fails',
    plant: ({ node, patch }) => {
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        appendFileSync('wal', 'end of height ')
        hang(25)
        appendFileSync('wal', `${node.head.height}\n`)
        node.sync('wal')
      })
      patch('start', start => {
        const records = existsSync('wal') ? readFileSync('wal', 'utf8').split('\n').slice(0, -1) : []
        const damaged = records.findIndex(record => !/^end of height \d+$/.test(record))
        if (damaged >= 0) throw new Error(`record ${damaged} of the log is damaged`)
        start()
      })
    },
  },
  'counts-a-voter-twice': {
    style: 'turns',
    what: 'votes are counted by session, and only a true quorum ends old ones, so a validator that restarts in a halt counts twice',
    plant: ({ node, patch }) => {
      const session = Math.random()
      const sessions = new Map<string, Set<number>>()
      patch('votes', votes => ({ ...(votes() as object), session }))
      patch('count', (count, from, votes) => {
        sessions.set(from, (sessions.get(from) ?? new Set<number>()).add((votes as { session: number }).session))
        count(from, votes)
      })
      patch('adopt', (adopt, chain) => {
        if (node.shareOf(chain.at(-1)!.signers ?? []) > 2 / 3) sessions.clear()
        adopt(chain)
      })
      const timesOf = (name: string): number => sessions.get(name)?.size ?? 1
      patch(
        'isQuorum',
        (_, names) => names.reduce((sum, name) => sum + timesOf(name) * node.shareOf([name]), 0) > 2 / 3,
      )
    },
  },
  'alone-means-synced': {
    style: 'turns',
    what: 'a node that hears no peer for 3 s after a restart counts as synced, and consensus cannot close a gap of five blocks',
    plant: ({ node, patch }) => {
      let hasHeard = false
      let hasLeftSync = false
      patch('start', start => {
        start()
        if (node.isRestart) setTimeout(() => (hasLeftSync = !hasHeard), 3_000)
      })
      patch('receive', (receive, message) => {
        hasHeard = true
        return receive(message)
      })
      patch(
        'prefers',
        (prefers, chain) => prefers(chain) && !(hasLeftSync && chain.length - node.chain.length >= BEHIND_BLOCKS),
      )
      patch('adopt', (adopt, chain) => {
        hasLeftSync = false
        adopt(chain)
      })
    },
  },
  'acks-before-fsync': {
    style: 'turns',
    what: 'a block is acknowledged 40 ms before it is synced, and peers never send an acknowledged block again',
    plant: ({ node, patch }) => {
      const matched = new Map<string, number>()
      // One byte stands for each block.
      patch('adopt', (adopt, chain) => {
        appendFileSync('entries', '.'.repeat(Math.max(0, chain.length - 1 - sizeOf('entries'))))
        adopt(chain)
        hang(40)
        node.sync('entries')
      })
      patch('load', (load, file) =>
        file === 'chain' ? (load(file) as unknown[] | undefined)?.slice(0, sizeOf('entries') + 1) : load(file),
      )
      patch('receive', (receive, message) => {
        const height = message.blocks.at(-1)?.height ?? 0
        // A peer without any block counts as a new one.
        matched.set(message.from, height === 0 ? 0 : Math.max(height, matched.get(message.from) ?? 0))
        const reply = receive(message)
        return message.wanted !== undefined && height < matched.get(message.from)! ? undefined : reply
      })
    },
  },
  'half-a-proposal': {
    style: 'turns',
    what: 'the body of a proposal follows its header after 60 ms; who has only the header votes for nothing else at that height',
    plant: ({ node, patch }) => {
      // The time of a block stands for its header.
      let awaited: { height: number; header: number } | undefined
      patch('propose', (propose, now) => {
        if (node.ballot.round === 0) {
          node.broadcast({ ...node.message(), votes: { ...node.ballot, header: now } })
          hang(60)
        }
        propose(now)
      })
      patch('count', (count, from, votes) => {
        const { height, header, proposal, vote } = votes as Turns['ballot'] & { header?: number }
        if (header !== undefined && height === node.chain.length) awaited = { height, header }
        if ([proposal, vote].some(choice => choice?.block.time === awaited?.header)) awaited = undefined
        count(from, votes)
      })
      patch('vote', (vote, choice) => (awaited?.height === node.chain.length ? undefined : vote(choice)))
    },
  },
  'speculation-not-aborted': {
    style: 'turns',
    what: 'a proposer tries its block out for 80 ms; if the chain moves on meanwhile, as in a pause, the writes reach the real state',
    plant: ({ node, patch }) => {
      let isRunning = false
      patch('propose', (propose, now) => {
        if (isRunning) return
        // A late proposer has no time for it.
        if (node.ballot.round > 0 || now > node.head.time + 2 * node.pauseMs()) return propose(now)
        const block = node.build(now)
        const step = (left: number): void => {
          if (left > 0) return void setTimeout(step, 10, left - 1)
          isRunning = false
          // The scratch state ends with the block after this one.
          if (node.head.height > block.height) node.execute(block, 1)
          else if (node.chain.length === block.height && node.ballot.round === 0) propose(now)
        }
        isRunning = true
        step(8)
      })
    },
  },

  'shutdown-in-commit': {
    style: 'slots',
    what: 'a shutdown closes the database before it waits for the indexer, which works for 30 ms after each block',
    plant: ({ node, patch }) => {
      let isClosed = false
      let indexing: NodeJS.Timeout | undefined
      const index = (): void => {
        if (isClosed) throw new Error('the database is closed')
        indexing = undefined
        node.save('indexed', node.head.height)
      }
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        indexing ??= setTimeout(index, 30)
      })
      patch('stop', () => {
        isClosed = true
        if (indexing) index()
      })
    },
  },
  'timeout-after-pause': {
    style: 'slots',
    what: 'checking a block takes 30 ms; if its timeout of 2 s fires first, as after a pause, the block counts as invalid',
    plant: ({ patch }) => {
      const invalid = new Set<string>()
      patch('prefers', (prefers, chain) => {
        if (chain.some(({ hash }) => invalid.has(hash)) || !prefers(chain)) return false
        const deadline = performance.now() + 2_000
        hang(30)
        if (performance.now() < deadline) return true
        invalid.add(chain.at(-1)!.hash)
        return false
      })
    },
  },

  'gap-in-freezer': {
    style: 'lottery',
    what: 'from height 200 on, an old block leaves the database 45 ms before its copy in the freezer is synced',
    plant: ({ node, patch }) => {
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        freeze(node)
      })
      patch('start', start => {
        const deleted = node.load<number>('deleted') ?? 0
        if (sizeOf('freezer') < deleted)
          throw new Error(`the freezer ends at block ${sizeOf('freezer')}, but the database begins at ${deleted + 1}`)
        start()
      })
    },
  },

  ...laterRaces,
}

/** One byte stands for each block. */
function freeze(node: Replica): void {
  const height = node.head.height - RECENT_BLOCKS
  if (height <= sizeOf('freezer')) return
  appendFileSync('freezer', '.'.repeat(height - sizeOf('freezer')))
  node.save('deleted', height)
  hang(45)
  node.sync('freezer')
}
