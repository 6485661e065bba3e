// A node of the test chain: main.ts NAME GENESIS HOST P2P-PORT API-PORT PEERS.
// STYLE chooses the consensus and BUG a planted bug. With KEEP, the API serves only so many blocks.
// No block is produced before the file START exists.
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { bugs } from '../bugs.ts'
import { heldOutBugs } from '../held-out.ts'
import { plant, type Style } from '../planting.ts'
import { races } from '../races.ts'
import { tuningBugs } from '../tuning-bugs.ts'
import { type Block, hashOf } from './block.ts'
import { Lottery } from './lottery.ts'
import { joinNetwork } from './network.ts'
import { Rounds } from './rounds.ts'
import { Slots } from './slots.ts'
import { Turns } from './turns.ts'

const TICK_MS = 25
const LISTED_BLOCKS = 100

const [name = '', genesisFile = '', host = '', p2pPort, apiPort, peers = ''] = process.argv.slice(2)
const { STYLE, BUG = '', KEEP = 'Infinity', START = '.' } = process.env
const styles = { lottery: Lottery, slots: Slots, turns: Turns, rounds: Rounds }
const replica = new styles[STYLE as Style](name, JSON.parse(readFileSync(genesisFile, 'utf8')))
const bug = bugs[BUG] ?? races[BUG] ?? heldOutBugs[BUG] ?? tuningBugs[BUG]
if (bug) plant(BUG, bug, replica)
replica.start()

/** The answer to `status` (docs/guides/own-client.md). */
function answer(from: number): unknown {
  const { chain, finalHeight, stateRoot, validators } = replica.view()
  const { height, hash } = chain.at(-1)!
  const oldest = Math.max(from, height - Number(KEEP) + 1)
  // For a pruned height, some scripts print the later blocks and some print none.
  const listsNone = oldest > from && /[02468]$/.test(name)
  const listed = chain.slice(oldest, oldest + LISTED_BLOCKS).filter(block => replica.serves(block.height))
  return {
    height,
    hash,
    stateRoot,
    now: Date.now(),
    blocks: listsNone ? [] : listed.map(shown),
    ...(STYLE !== 'lottery' && { finalized: { height: finalHeight, hash: chain[finalHeight]!.hash } }),
    ...(STYLE === 'turns' && { validators }),
    ...(replica instanceof Rounds && { consensus: { round: replica.round, step: replica.step } }),
  }
}

const shown = ({ attestations: _, round: _round, ...block }: Block): unknown => ({
  ...block,
  transactions: block.transactions.map(id => replica.resultOf(id)),
  ...((replica instanceof Turns || replica instanceof Rounds) && {
    nextProposer: replica.proposerOf(0, block.height + 1),
  }),
})

/**
 * These requests exist for a testnet whose transactions write keys. They come too often to announce each write to the
 * peers. A result of undefined is a refusal.
 */
const keyRequests: Readonly<Record<string, (text: string) => unknown>> = {
  write: id => (replica.accept(id) ? id : undefined),
  lookup: id => replica.heightOf(id) ?? null,
  read: key => replica.read(key) ?? null,
}

function submit(text: string): string {
  const id = hashOf(text)
  replica.admit([id])
  replica.announce()
  return id
}

function run(): void {
  if (!existsSync(START)) return void setTimeout(run, 100)
  replica.tick(Date.now())
  setInterval(() => replica.tick(Date.now()), TICK_MS)
  joinNetwork(replica, host, Number(p2pPort), peers.split(',').filter(Boolean))
}

createServer((request, response) => {
  const { pathname, searchParams: query } = new URL(request.url!, 'http://node')
  const [, kind = '', argument = ''] = pathname.split('/')
  if (keyRequests[kind]) {
    const result = keyRequests[kind](decodeURIComponent(argument))
    return void response.writeHead(result === undefined ? 400 : 200).end(JSON.stringify(result))
  }
  const account = query.get('account')
  if (account !== null)
    return void response.end(JSON.stringify({ balance: replica.balanceOf(account), chain: replica.chain }))
  const text = query.get('transaction')
  if (text !== null && !replica.takesTransactions()) return void response.writeHead(503).end()
  response.end(text === null ? JSON.stringify(answer(Math.max(1, Number(query.get('from'))))) : submit(text))
}).listen(Number(apiPort), host)
process.once('SIGTERM', () => {
  replica.stop()
  process.exit(0)
})
run()
