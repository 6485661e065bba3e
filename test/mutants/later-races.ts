// Ten more races, held out from the work on the search: do not tune it to them. As in races.ts, they log nothing.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { BEHIND_BLOCKS, hang, type Planted } from './planting.ts'

const COMPACTION_BLOCKS = 10
/** Peers serve a snapshot of the state until it is so many blocks old. */
const SNAPSHOT_BLOCKS = 8
/** The network closes a connection that is silent for this long. */
const SILENT_MS = 3_000
/** A node that has no tick for this long has stalled. */
const STALL_MS = 2_000
/** A connected peer sends at least this often. */
const HEARTBEAT_MS = 500

export const laterRaces: Readonly<Record<string, Planted>> = {
  'missing-table': {
    style: 'turns',
    what: 'every ten blocks a compaction deletes the old table, 120 ms before the manifest names the new one; a crash then is fatal',
    plant: ({ node, patch }) => {
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        if (node.head.height % COMPACTION_BLOCKS !== 0) return
        node.save('table', node.head.height)
        hang(120)
        node.save('manifest', node.head.height)
      })
      patch('start', start => {
        if (node.load('manifest') !== node.load('table')) throw new Error('the manifest names a missing table')
        start()
      })
    },
  },
  'redo-not-idempotent': {
    style: 'turns',
    what: 'recovery from a crash applies the journal and clears it 800 ms later, so a second crash in between applies it twice',
    plant: ({ node, patch }) => {
      patch('start', start => {
        start()
        // The heights whose records were applied and never cleared.
        const applied = node.load<number[]>('applied') ?? []
        for (const height of applied) node.execute(node.chain[height]!, 1)
        if (node.load('open')) {
          node.save('applied', [...applied, node.head.height])
          hang(800)
          node.save('applied', applied)
        }
        node.save('open', true)
      })
      patch('stop', () => node.save('open', false))
    },
  },
  'empty-signer-state': {
    style: 'turns',
    what: 'at each vote the file of the signer is renamed 30 ms before it is synced, so a power loss leaves it empty',
    plant: ({ node, patch }) => {
      patch('vote', (vote, choice) => {
        writeFileSync('signer.tmp', choice.block.hash)
        renameSync('signer.tmp', 'signer')
        hang(30)
        node.sync('signer')
        vote(choice)
      })
      patch('start', start => {
        if (existsSync('signer') && readFileSync('signer').length === 0) throw new Error('the signer has no state')
        start()
      })
    },
  },
  'duplicate-peer': {
    style: 'turns',
    what: 'after a stall, closed connections wait in a queue for 1 s, so a peer that restarted meanwhile is added twice',
    plant: ({ patch }) => {
      const own = Math.random()
      const peers = new Map<string, { session: number; at: number }>()
      let tickedAt = Number.POSITIVE_INFINITY
      let stall: { from: number; until: number } | undefined
      patch('tick', (tick, now) => {
        const at = performance.now()
        if (at - tickedAt > STALL_MS) stall = { from: tickedAt, until: at }
        else if (stall && at - stall.until > 1_000) stall = undefined
        tickedAt = at
        tick(now)
      })
      patch('votes', votes => ({ ...(votes() as object), session: own }))
      patch('count', (count, from, votes) => {
        const { session } = votes as { session: number }
        const known = peers.get(from)
        // A peer that left before the stall has been removed already.
        if (stall && known && known.session !== session && known.at > stall.from - HEARTBEAT_MS)
          throw new Error(`${from} is already in the peer set`)
        count(from, votes)
        peers.set(from, { session, at: performance.now() })
      })
    },
  },
  'rotation-drifts': {
    style: 'turns',
    what: 'a start in a later round replays its round changes on a rotation that has them already, so the node misses its turns',
    plant: ({ node, patch }) => {
      let drift = 0
      patch('start', start => {
        start()
        if (node.ballot.height === node.chain.length) drift = node.ballot.round
      })
      // Peers would refuse a proposal out of turn, so only the missed turns show.
      patch('propose', (propose, now) => {
        if (node.proposerOf(node.ballot.round + drift) === node.name) propose(now)
      })
    },
  },
  'unchecked-locals': {
    style: 'turns',
    what: 'a shutdown stores the pending transactions, and the next own block has them even if a peer has included them since',
    plant: ({ node, patch }) => {
      let locals: readonly string[] = []
      patch('stop', () => node.save('locals', [...node.pool]))
      patch('start', start => {
        start()
        locals = node.load('locals') ?? []
        node.save('locals', [])
      })
      patch('select', select => [...new Set([...locals, ...select()])])
      patch('execute', (execute, block, direction) => {
        if (block.producer === node.name) locals = locals.filter(id => !block.transactions.includes(id))
        execute(block, direction)
      })
    },
  },
  'mixed-chunks': {
    style: 'turns',
    what: 'a wiped node fetches a snapshot during four blocks; if it is cut off then, it takes the other chunks from a newer one',
    plant: ({ node, patch }) => {
      // Each chunk is one account.
      let pivot = 0
      let chunks = [] as string[]
      patch('adopt', (adopt, chain) => {
        const account = chunks.pop()
        if (node.isRestart && node.head.height === 0 && chain.length > BEHIND_BLOCKS)
          [pivot, chunks] = [chain.length, Object.keys(node.weights())]
        else if (account && chain.length - pivot > SNAPSHOT_BLOCKS)
          for (const block of chain.slice(pivot)) if (block.producer === account) node.execute(block, 1)
        adopt(chain)
      })
    },
  },
  'partial-flush': {
    style: 'turns',
    what: 'a shutdown gives up its flush of the state after 500 ms, as on a slow disk, and the next start trusts what is there',
    plant: ({ node, patch }) => {
      patch('stop', () => {
        const deadline = performance.now() + 500
        const accounts = Object.entries(node.balances)
        for (let count = 1; count <= accounts.length && performance.now() < deadline; count++)
          node.save('flushed', Object.fromEntries(accounts.slice(0, count)))
      })
      patch('start', start => {
        start()
        node.balances = node.load('flushed') ?? node.balances
        node.save('flushed', null)
      })
    },
  },
  'leaked-peer-slot': {
    style: 'turns',
    what: 'a peer that returns is on probation for 1.5 s; if its connection times out again then, it counts as a duplicate for good',
    plant: ({ patch }) => {
      const peers = new Map<string, { heardAt: number; returnedAt: number }>()
      patch('receive', (receive, message) => {
        const now = performance.now()
        const { heardAt = now, returnedAt = Number.NEGATIVE_INFINITY } = peers.get(message.from) ?? {}
        const hasReturned = now - heardAt > SILENT_MS
        if (hasReturned && heardAt - returnedAt < 1_500) return undefined
        peers.set(message.from, { heardAt: now, returnedAt: hasReturned ? now : returnedAt })
        return receive(message)
      })
    },
  },

  'histogram-panics': {
    style: 'slots',
    what: 'the 40 ms of an import are measured with the wall clock, so a step back in that time gives a negative duration',
    plant: ({ patch }) =>
      patch('adopt', (adopt, chain) => {
        const startedAt = Date.now()
        hang(40)
        adopt(chain)
        if (Date.now() < startedAt) throw new Error('a histogram cannot record a negative value')
      }),
  },
}
