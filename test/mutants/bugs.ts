// The planted bugs. Each stands for a kind of incident, and reproduces the code of no particular client.
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { type Block, hashOf, seal } from './chain/block.ts'
import type { Replica, View } from './chain/replica.ts'
import { type Bug, hang } from './planting.ts'
import { rareBugs } from './rare-bugs.ts'

/** Whether a restarted node is in the second half of six seconds of its life. */
const isInSpell = ({ isRestart }: Replica): boolean => isRestart && process.uptime() % 6 >= 3

export const bugs: Readonly<Record<string, Bug>> = {
  'transaction-twice': {
    style: 'lottery',
    what: 'transactions of an abandoned branch return to the pool a second time',
    caught: ['isolate-miner', 'transactions'],
    plant: ({ node, fire, reverted, afterReorg }) =>
      afterReorg(2_000, () => {
        for (const id of reverted()!.flatMap(({ transactions }) => transactions))
          if (!node.pool.has(id)) node.pool.add(fire(id))
      }),
  },
  'drops-transactions': {
    style: 'lottery',
    what: 'the transactions of an abandoned branch are forgotten',
    caught: ['isolate-miner', 'transactions'],
    plant: ({ node, patch, fire }) =>
      patch('revert', (revert, blocks) => {
        revert(blocks)
        for (const id of blocks.flatMap(({ transactions }) => transactions)) node.pool.delete(fire(id))
      }),
  },
  'never-redials': {
    style: 'lottery',
    what: 'a peer that timed out is never dialled again',
    caught: ['halves', 'healed'],
    plant: ({ patch, fire }) => patch('redials', (_, hasAnswered) => !hasAnswered || fire(false)),
  },
  'refuses-deep-reorg': {
    style: 'lottery',
    what: 'a limit on the depth of reorgs splits the network for good',
    caught: ['halves', 'healed'],
    plant: ({ node, patch, fire }) =>
      patch('prefers', (prefers, chain) => {
        const kept = node.chain.at(-4)
        return prefers(chain) && (!kept || chain[kept.height]?.hash === kept.hash || fire(false))
      }),
  },
  'stale-head': {
    style: 'lottery',
    what: 'after a reorg the API keeps showing an old head',
    caught: ['isolate-miner', 'healed'],
    plant: ({ patch, fire, reverted }) => {
      let cached: View | undefined
      patch('view', view => {
        if (!cached || !reverted()) cached = view()
        return reverted() ? fire(cached) : cached
      })
    },
  },
  'stale-index': {
    style: 'lottery',
    what: 'the index by height still has reverted blocks',
    caught: ['isolate-miner', 'healed'],
    plant: ({ node, patch, fire, reverted }) =>
      patch('view', view => ({
        ...view(),
        chain: node.chain.map(block => {
          const stale = reverted()?.find(({ height }) => height === block.height)
          return stale ? fire(stale) : block
        }),
      })),
  },
  'crashes-in-reorg': {
    style: 'lottery',
    what: 'a deep reorg hits an assertion',
    caught: ['isolate-miner', 'crash'],
    plant: ({ fire, afterReorg }) =>
      afterReorg(0, () => {
        throw fire(new Error('no undo data for a reverted block'))
      }),
  },
  'keeps-reverted-state': {
    style: 'lottery',
    what: 'a deep reorg does not undo the state',
    caught: ['isolate-miner', 'state'],
    plant: ({ patch, fire, reverted }) =>
      patch('execute', (execute, block, direction) =>
        reverted()?.includes(block) ? fire() : execute(block, direction),
      ),
  },
  'stale-balances': {
    style: 'lottery',
    what: 'the index that answers queries for balances keeps the rewards of reverted blocks',
    caught: ['isolate-miner', 'check-balances'],
    plant: ({ patch, fire, reverted }) =>
      patch('balanceOf', (balanceOf, account) => {
        const kept = reverted()?.filter(({ producer }) => producer === account).length
        return balanceOf(account) + (kept ? fire(kept) : 0)
      }),
  },
  'stores-nothing': {
    style: 'lottery',
    what: 'every start begins at the genesis',
    caught: ['restart-all', 'durability'],
    plant: ({ node, patch, fire }) =>
      patch('load', (load, file) => (file === 'chain' && node.isRestart ? fire() : load(file))),
  },
  'flushes-at-exit': {
    style: 'lottery',
    what: 'new blocks stay in a cache until an orderly exit',
    caught: ['kill-all', 'durability'],
    plant: ({ node, patch, fire }) => {
      let isExiting = false
      patch('save', (save, file, value) =>
        file === 'chain' && node.head.height > 3 && !isExiting ? fire() : save(file, value),
      )
      patch('stop', () => {
        isExiting = true
        node.save('chain', node.chain)
      })
    },
  },
  'stops-mining': {
    style: 'lottery',
    what: 'the miner does not resume after a reorg',
    caught: ['isolate-miner', 'validators'],
    plant: ({ patch, fire, reverted }) => patch('tick', (tick, now) => (reverted() ? fire() : tick(now))),
  },
  'mines-invalid-blocks': {
    style: 'lottery',
    what: 'after a reorg a miner builds only blocks that its peers refuse',
    caught: ['isolate-miner', 'validators'],
    plant: ({ patch, fire, reverted }) => {
      // The empty list marks a block as invalid.
      patch('build', (build, time) => (reverted() ? fire(build(time, { attestations: [] })) : build(time)))
      patch('prefers', (prefers, chain) => prefers(chain) && chain.every(({ attestations }) => !attestations))
    },
  },
  'difficulty-stuck': {
    style: 'lottery',
    what: 'the difficulty is far too high after a restart',
    caught: ['restart-all', 'pace'],
    plant: ({ node, patch, fire }) => patch('meanWaitMs', wait => wait() * (node.isRestart ? fire(6) : 1)),
  },
  'third-of-the-rate': {
    style: 'lottery',
    what: 'after a restart the miners find a third of their blocks',
    caught: ['restart-all', 'pace'],
    plant: ({ node, patch, fire }) => patch('meanWaitMs', wait => wait() * (node.isRestart ? fire(3) : 1)),
  },
  'remakes-chain': {
    style: 'lottery',
    what: 'after a reorg a miner seals all blocks anew, and its peers follow it',
    caught: ['isolate-miner', 'durability'],
    plant: ({ node, fire, afterReorg }) =>
      afterReorg(500, () => {
        const chain = node.chain.slice(0, 2)
        for (const old of [...node.chain.slice(2), ...Array<Block>(3).fill({ ...node.head, transactions: [] })])
          chain.push(seal({ ...old, height: chain.length, parent: chain.at(-1)!.hash }))
        node.adopt(fire(chain))
      }),
  },

  'bans-for-its-clock': {
    style: 'lottery',
    what: 'a node trusts its own clock, and bans a peer for good whose block seems to come from the future',
    caught: ['clock-behind', 'healed'],
    plant: ({ patch, fire }) => {
      const banned = new Set<string>()
      patch('receive', (receive, message) => {
        if (message.blocks.some(({ time }) => time > Date.now() + 1_000)) banned.add(fire(message.from))
        return banned.has(message.from) ? undefined : receive(message)
      })
    },
  },
  'tight-import-timeout': {
    style: 'lottery',
    what: 'checking a block must not take longer than on a fast machine, and after three timeouts in a row the import stops',
    caught: ['slow-cpu', 'healed'],
    plant: ({ patch, fire }) => {
      const cpuMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1_000
      let timeouts = 0
      patch('prefers', (prefers, chain) => {
        if (timeouts >= 3) return fire(false)
        if (!prefers(chain)) return false
        const deadline = performance.now() + 250
        for (const doneAt = cpuMs() + 30; cpuMs() < doneAt;) hashOf(chain.at(-1))
        timeouts = performance.now() > deadline ? timeouts + 1 : 0
        return timeouts === 0
      })
    },
  },
  'half-is-a-quorum': {
    style: 'slots',
    what: 'half of the weight finalizes',
    caught: ['halves', 'fork'],
    plant: ({ node, patch, fire }) =>
      patch('isQuorum', (isQuorum, names) => isQuorum(names) || (node.shareOf(names) >= 0.5 && fire(true))),
  },
  'finalizes-alone': {
    style: 'slots',
    what: 'without votes, a block counts as final by its depth',
    caught: ['isolate-miner', 'fork'],
    plant: ({ node, patch, fire }) =>
      patch('view', view => {
        const isAlone = node.chain.length > 5 && node.chain.slice(-4).every(({ producer }) => producer === node.name)
        return isAlone ? fire({ ...view(), finalHeight: node.head.height - 2 }) : view()
      }),
  },
  'finality-halts': {
    style: 'slots',
    what: 'validators stop voting once finality is far behind',
    caught: ['halves', 'finalizing'],
    plant: ({ node, patch, fire }) =>
      patch('attest', attest => (node.head.height - node.finalHeight() > 12 ? fire() : attest())),
  },
  'finality-stuck-on-one': {
    style: 'slots',
    what: 'a node follows the chain after a reorg, but finalizes no more',
    caught: ['isolate-miner', 'finalizing'],
    plant: ({ patch, fire, reverted }) => {
      let height = 0
      patch('finalHeight', finalHeight => {
        if (!reverted()) height = finalHeight()
        return reverted() ? fire(height) : height
      })
    },
  },
  'reverts-final': {
    style: 'slots',
    what: 'a node returns to its abandoned branch for two seconds',
    caught: ['isolate-miner', 'fork'],
    plant: ({ node, patch, fire, afterReorg }) => {
      let until = 0
      patch('prefers', (prefers, chain) => Date.now() >= until && prefers(chain))
      afterReorg(2_500, before => {
        until = Date.now() + 2_000
        node.adopt(fire(before))
      })
    },
  },
  'finality-goes-back': {
    style: 'slots',
    what: 'after a restart the final checkpoint is an old one for a while',
    caught: ['rolling-kills', 'durability'],
    plant: ({ node, patch, fire }) =>
      patch('finalHeight', height => (node.isRestart && process.uptime() < 5 ? fire(Math.min(3, height())) : height())),
  },
  'loses-final-blocks': {
    style: 'slots',
    what: 'recovery from a crash cuts final blocks off the chain',
    caught: ['kill-all', 'durability'],
    plant: ({ node, patch, fire }) =>
      patch('start', start => {
        const stored = node.load<unknown[]>('chain')
        if (stored) node.save('chain', fire(stored.slice(0, 3)))
        start()
      }),
  },
  'syncs-what-it-lost': {
    style: 'slots',
    what: 'a node starts without its final blocks, and gets them from its peers within a moment',
    caught: ['rolling-kills', 'durability'],
    plant: ({ node, patch, fire }) =>
      patch('load', (load, file) => (file === 'chain' && node.isRestart ? fire() : load(file))),
  },
  'stops-proposing': {
    style: 'slots',
    what: 'a validator misses all its slots after a reorg',
    caught: ['isolate-miner', 'validators'],
    plant: ({ patch, fire, reverted }) => patch('propose', (propose, now) => (reverted() ? fire() : propose(now))),
  },
  'slot-clock-lags': {
    style: 'slots',
    what: 'the slot clock does not count the time of a pause',
    caught: ['pause-half', 'validators'],
    plant: ({ patch, fire }) => {
      let last = Number.POSITIVE_INFINITY
      let lostMs = 0
      patch('slotAt', (slotAt, time) => {
        if (time - last > 3_000) lostMs += fire(time - last)
        last = time
        return slotAt(time - lostMs)
      })
    },
  },
  'hangs-once': {
    style: 'slots',
    what: 'a node blocks for ten seconds after a reorg',
    caught: ['isolate-miner', 'responsive'],
    plant: ({ fire, afterReorg }) => afterReorg(3_000, () => hang(fire(10_000))),
  },
  'hangs-in-spells': {
    style: 'slots',
    what: 'after a restart a node blocks for three seconds of every six',
    caught: ['back-without-data', 'responsive'],
    plant: ({ node, patch, fire }) => patch('tick', (tick, now) => (isInSpell(node) ? hang(fire(3_000)) : tick(now))),
  },
  'bystander-hangs': {
    style: 'slots',
    what: 'a node that no fault touches blocks for eight seconds when a peer falls silent',
    caught: ['isolate-miner', 'responsive'],
    faultSeconds: 12,
    plant: ({ node, patch, fire }) => {
      const heardAt = new Map<string, number>()
      let mayHang = node.name === 'miner-0'
      patch('receive', (receive, message) => {
        heardAt.set(message.from, Date.now())
        if (mayHang && Date.now() - Math.min(...heardAt.values()) > 2_000) {
          mayHang = false
          hang(fire(8_000))
        }
        return receive(message)
      })
    },
  },
  'panics-at-shutdown': {
    style: 'slots',
    what: 'an orderly shutdown ends in a panic',
    caught: ['restart-all', 'crash'],
    plant: ({ patch, fire }) =>
      patch('stop', () => {
        throw fire(new Error('the database is already closed'))
      }),
  },
  'never-shuts-down': {
    style: 'slots',
    what: 'an orderly shutdown never ends, so the process has to be killed',
    caught: ['restart-all', 'crash'],
    plant: ({ node, patch, fire }) => patch('stop', stop => (node.isRestart ? stop() : hang(fire(Infinity)))),
  },
  'loses-old-blocks': {
    style: 'slots',
    what: 'after a restart a node no longer serves the blocks below its stored head',
    caught: ['kill-all', 'history'],
    plant: ({ node, patch, fire }) => {
      let oldest = 0
      patch('start', start => {
        start()
        if (node.name === 'miner-1') oldest = node.head.height
      })
      patch('serves', (_, height) => height >= oldest || fire(false))
    },
  },
  'hole-on-one': {
    style: 'slots',
    what: 'after a restart a node lacks one old block',
    caught: ['kill-all', 'history'],
    plant: ({ node, patch, fire }) =>
      patch('serves', (_, height) => !node.isRestart || node.name !== 'miner-1' || height !== 3 || fire(false)),
  },
  'hole-on-all': {
    style: 'slots',
    what: 'after a restart all nodes lack the same old block',
    caught: ['kill-all', 'history'],
    plant: ({ node, patch, fire }) => patch('serves', (_, height) => !node.isRestart || height !== 3 || fire(false)),
  },
  'stalls-once': {
    style: 'slots',
    what: 'after a reorg the import of blocks stands still for ten seconds, while the API answers',
    caught: ['isolate-miner', 'responsive'],
    plant: ({ patch, fire, afterReorg }) => {
      let until = 0
      patch('adopt', (adopt, chain) => (Date.now() < until ? fire() : adopt(chain)))
      afterReorg(4_000, () => {
        until = Date.now() + 10_000
      })
    },
  },
  'refuses-transactions': {
    style: 'slots',
    what: 'after a reorg a node refuses every transaction',
    caught: ['isolate-miner', 'transactions'],
    plant: ({ patch, fire, reverted }) => patch('takesTransactions', () => !reverted() || fire(false)),
  },
  'forgets-producers': {
    style: 'slots',
    what: 'after a reorg a node serves old blocks as its own',
    caught: ['isolate-miner', 'history'],
    plant: ({ node, patch, fire, reverted }) =>
      patch('view', view => {
        const isOld = ({ height }: Block) => reverted() && height < node.head.height - 6
        const chain = node.chain.map(block => (isOld(block) ? fire({ ...block, producer: node.name }) : block))
        return { ...view(), chain }
      }),
  },
  'rounds-stored-times': {
    style: 'slots',
    what: 'the database keeps whole seconds, so after a restart all nodes serve old blocks with other times',
    caught: ['restart-all', 'history'],
    plant: ({ node, patch, fire }) =>
      patch('start', start => {
        start()
        if (node.isRestart)
          node.chain = fire(node.chain.map(block => ({ ...block, time: block.time - (block.time % 1_000) })))
      }),
  },
  'reverses-transactions': {
    style: 'slots',
    what: 'after a reorg a node serves the transactions of its old blocks in another order',
    caught: ['isolate-miner', 'history'],
    plant: ({ node, patch, fire, reverted }) =>
      patch('view', view => {
        const isOld = ({ height, transactions }: Block) =>
          reverted() && transactions.length > 1 && height < node.head.height - 3
        const reversed = (block: Block) => fire({ ...block, transactions: block.transactions.toReversed() })
        return { ...view(), chain: node.chain.map(block => (isOld(block) ? reversed(block) : block)) }
      }),
  },
  'gains-transaction': {
    style: 'slots',
    what: 'after a restart all nodes serve an old block with a transaction that it never had',
    caught: ['restart-all', 'history'],
    plant: ({ node, patch, fire }) =>
      patch('view', view => {
        if (!node.isRestart) return view()
        return fire({ ...view(), chain: node.chain.with(2, { ...node.chain[2]!, transactions: [hashOf('none')] }) })
      }),
  },
  'rewrites-history': {
    style: 'slots',
    what: 'a reorg damages an old final block in the database',
    caught: ['isolate-miner', 'history'],
    plant: ({ node, patch, fire, reverted }) =>
      patch('view', view =>
        reverted() ? fire({ ...view(), chain: node.chain.with(2, seal(node.chain[2]!)) }) : view(),
      ),
  },
  'loses-bodies': {
    style: 'slots',
    what: 'after a reorg a node serves its old blocks without their transactions',
    caught: ['isolate-miner', 'history'],
    plant: ({ node, patch, fire, reverted }) =>
      patch('view', view => {
        const isLost = ({ height }: Block) => reverted() && height < node.head.height - 6
        return {
          ...view(),
          chain: node.chain.map(block => (isLost(block) ? fire({ ...block, transactions: [] }) : block)),
        }
      }),
  },
  'mixes-up-bodies': {
    style: 'slots',
    what: 'after a restart a node serves its stored blocks with other transactions',
    caught: ['rolling-kills', 'history'],
    plant: ({ node, patch, fire }) =>
      patch('view', view => {
        const isMixed = ({ height }: Block) =>
          node.isRestart && node.name === 'miner-2' && height < node.head.height - 6
        const mixed = (block: Block) => ({ ...block, transactions: block.transactions.map(id => fire(hashOf(id))) })
        return { ...view(), chain: node.chain.map(block => (isMixed(block) ? mixed(block) : block)) }
      }),
  },

  'commits-with-half': {
    style: 'turns',
    what: 'the quorum is rounded down, so both halves commit',
    caught: ['halves', 'fork'],
    plant: ({ node, patch, fire }) =>
      patch('isQuorum', (isQuorum, names) => isQuorum(names) || (node.shareOf(names) >= 0.5 && fire(true))),
  },
  'forgets-its-vote': {
    style: 'turns',
    what: 'a validator signs again after a crash',
    caught: ['kills-while-apart', 'signing'],
    plant: ({ node, patch, fire }) =>
      patch('load', (load, file) => (file === 'votes' && node.isRestart ? fire() : load(file))),
  },
  'votes-sent-once': {
    style: 'turns',
    what: 'lost votes are not sent again, so the round never ends',
    caught: ['halves', 'halt'],
    plant: ({ node, patch, fire }) => {
      let sent: unknown
      patch('votes', votes => {
        if (node.head.height > 0 && votes() === sent) return fire()
        sent = votes()
        return sent
      })
    },
  },
  'no-view-change': {
    style: 'turns',
    what: 'every round has the same proposer, so the chain stands still while one of four is isolated',
    caught: ['isolate-miner', 'halt'],
    faultSeconds: 20,
    plant: ({ patch, fire }) =>
      patch('proposerOf', (proposerOf, round, height) => proposerOf(round > 0 ? fire(0) : 0, height)),
  },
  'waits-for-all': {
    style: 'turns',
    what: 'a later round needs every validator, so the chain stands still while one of four is dead',
    caught: ['back-without-data', 'halt'],
    faultSeconds: 20,
    plant: ({ node, patch, fire }) =>
      patch('isQuorum', (isQuorum, names) => {
        const needsAll = node.head.height > 0 && node.ballot.round > 0
        return isQuorum(names) && (!needsAll || node.shareOf(names) === 1 || fire(false))
      }),
  },
  'slower-for-good': {
    style: 'turns',
    what: 'after a restart the chain stays at about 55 % of its rate',
    caught: ['restart-all', 'pace'],
    plant: ({ node, patch, fire }) => patch('pauseMs', pauseMs => pauseMs() * (node.isRestart ? fire(1.9) : 1)),
  },
  'drops-off-in-spells': {
    style: 'turns',
    what: 'after a restart a validator ignores its peers for three seconds of every six, while its API answers',
    caught: ['back-without-data', 'responsive'],
    plant: ({ node, patch, fire }) =>
      patch('receive', (receive, message) => (isInSpell(node) ? fire() : receive(message))),
  },
  'empty-proposer': {
    style: 'turns',
    what: 'after a restart one validator proposes only empty blocks',
    caught: ['back-without-data', 'limits'],
    limits: [{ figure: 'transactionsPerBlock', during: 'recovery', atLeast: '0.2x' }],
    plant: ({ node, patch, fire }) => patch('select', select => (node.isRestart ? fire([]) : select())),
  },
  'stops-signing': {
    style: 'turns',
    what: 'a validator that caught up proposes, but votes no more',
    caught: ['isolate-miner', 'validators'],
    plant: ({ patch, fire, hasCaughtUp }) => patch('vote', (vote, choice) => (hasCaughtUp() ? fire() : vote(choice))),
  },
  'jails-too-soon': {
    style: 'turns',
    what: 'two missed turns remove a validator from the set',
    caught: ['isolate-miner', 'validators'],
    plant: ({ node, patch, fire }) =>
      patch('weights', weights => {
        const producers = node.chain.map(({ producer }) => producer)
        const isJailed = (name: string): boolean =>
          producers.some((_, end) => end > 10 && !producers.slice(end - 10, end).includes(name)) && fire(true)
        return Object.fromEntries(Object.entries(weights()).filter(([name]) => !isJailed(name)))
      }),
  },
  'timeout-never-resets': {
    style: 'turns',
    what: 'timeouts that grew in a halt stay long',
    caught: ['halves', 'pace'],
    plant: ({ node, patch, fire }) => {
      let factor = 1
      patch('pauseMs', pauseMs => {
        if (node.head.height > 0 && Date.now() - node.head.time > 5_000) factor = fire(2.5)
        return factor * pauseMs()
      })
    },
  },
  'empty-blocks': {
    style: 'turns',
    what: 'after a failed round proposers ignore the pool',
    caught: ['halves', 'transactions'],
    plant: ({ node, patch, fire }) => {
      let isLocked = false
      patch('tick', (tick, now) => {
        isLocked ||= node.head.height > 4 && node.ballot.round > 0
        tick(now)
      })
      patch('select', select => (isLocked ? fire([]) : select()))
    },
  },
  'pool-dead-after-restart': {
    style: 'turns',
    what: 'after a restart a node accepts transactions, but they never reach its pool',
    caught: ['restart-all', 'transactions'],
    plant: ({ node, patch, fire }) =>
      patch('admit', (admit, ids) => (node.isRestart && ids.length > 0 ? fire() : admit(ids))),
  },
  'replays-twice': {
    style: 'turns',
    what: 'a restart executes the last block again',
    caught: ['rolling-kills', 'state'],
    plant: ({ node, patch, fire }) =>
      patch('start', start => {
        start()
        if (node.isRestart) node.execute(fire(node.head), 1)
      }),
  },
  'state-reads-clock': {
    style: 'turns',
    what: 'execution depends on the local time, so a node that syncs gets another state',
    caught: ['isolate-miner', 'state'],
    plant: ({ patch, fire }) =>
      patch('execute', (execute, block, direction) => {
        const hasExpired = block.transactions.length > 0 && Date.now() - block.time > 3_000
        execute(hasExpired ? fire({ ...block, transactions: [] }) : block, direction)
      }),
  },
  'other-validators': {
    style: 'turns',
    what: 'a node that caught up has other weights of validators than its peers',
    caught: ['isolate-miner', 'state'],
    plant: ({ node, patch, fire, hasCaughtUp }) =>
      patch('view', view =>
        hasCaughtUp() ? fire({ ...view(), validators: { ...node.weights(), [node.name]: 2 } }) : view(),
      ),
  },
  'rewards-differ': {
    style: 'turns',
    what: 'rewards change the weights with every block, and a node that caught up computes other ones',
    caught: ['isolate-miner', 'state'],
    plant: ({ node, patch, fire, hasCaughtUp }) =>
      patch('view', view => {
        const weight = 1_000 + node.head.height + (hasCaughtUp() ? fire(1) : 0)
        return { ...view(), validators: Object.fromEntries(Object.keys(node.weights()).map(name => [name, weight])) }
      }),
  },
  'accuses-another': {
    style: 'turns',
    what: 'the proof of a double vote names the validator after the guilty one',
    caught: ['twins', 'signing'],
    plant: ({ node, patch, fire }) =>
      patch('build', (build, time, more) => {
        const names = Object.keys(node.weights())
        const next = (name: string): string => fire(names[(names.indexOf(name) + 1) % names.length]!)
        return build(time, { ...more, doubleSigners: more?.doubleSigners?.map(next) ?? [] })
      }),
  },
  'torn-write': {
    style: 'turns',
    what: 'a crash leaves a log that the node cannot read, so it never starts again',
    caught: ['kill-all', 'crash'],
    plant: ({ node, patch, fire }) => {
      patch('start', start => {
        if (existsSync('log.json') && readFileSync('log.json', 'utf8') === '[') fire()
        node.load('log')
        start()
        writeFileSync('log.json', '[')
      })
      patch('stop', () => node.save('log', []))
    },
  },
  'never-syncs': {
    style: 'turns',
    what: 'files are replaced without fsync, and an empty one counts as missing',
    caught: ['power-loss', 'durability'],
    plant: ({ patch, fire }) => {
      patch('sync', () => {})
      patch('load', (load, file) =>
        statSync(`${file}.json`, { throwIfNoEntry: false })?.size === 0 ? fire() : load(file),
      )
    },
  },
  'ignores-write-errors': {
    style: 'turns',
    what: 'the result of a write is not checked, so the stored state misses blocks',
    caught: ['disk-full', 'state'],
    plant: ({ node, patch, fire }) => {
      patch('save', (save, file, value) => {
        try {
          save(file, value)
        } catch {
          fire()
        }
      })
      patch('execute', (execute, block, direction) => {
        execute(block, direction)
        node.save('state', node.balances)
        node.balances = node.load('state') ?? {}
      })
    },
  },
  'prunes-too-much': {
    style: 'turns',
    what: 'no peer serves old blocks, so an empty node cannot sync',
    caught: ['back-without-data', 'healed'],
    plant: ({ node, patch, fire }) =>
      patch('receive', (receive, message) =>
        message.wanted !== undefined && message.blocks.length === 0 && node.head.height > 10
          ? fire()
          : receive(message),
      ),
  },
  ...rareBugs,
}
