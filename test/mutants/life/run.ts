// Runs a node with the arguments NAME ID GENESIS HOST P2P-PORT API-PORT PEERS, and the variables BUG and HALT_HEIGHT.
import { readFileSync } from 'node:fs'
import { joinNetwork } from '../chain/network.ts'
import { createApi } from './api.ts'
import { lifeBugs } from './bugs.ts'
import { LifeNode, type Release } from './node.ts'

const TICKS_PER_BLOCK = 10
const MIN_TICK_MS = 15
/** A halted node stays so long, so that its peers can get the last block from it. */
const LINGER_MS = 1_000

/** The fields that the chain needs from the file `{genesis}`. */
export interface GenesisFile {
  readonly blockIntervalMs: number
  readonly validators: readonly { readonly name: string; readonly publicKey: string; readonly weight: number }[]
}

function createNode(release: Release, name: string, id: string, genesisFile: string): LifeNode {
  const { blockIntervalMs, validators }: GenesisFile = JSON.parse(readFileSync(genesisFile, 'utf8'))
  const key = validators.find(validator => validator.name === name)?.publicKey ?? id
  const byKey = validators.map(({ publicKey, weight }) => ({ name: publicKey, weight }))
  const haltHeight = Number(process.env.HALT_HEIGHT || Number.POSITIVE_INFINITY)
  return new LifeNode(key, { blockIntervalMs, validators: byKey }, release, haltHeight)
}

function plantBug(node: LifeNode, name: string): void {
  const bug = lifeBugs[name]
  if (!bug) throw new Error(`BUG is "${name}", but must be empty or one of ${Object.keys(lifeBugs).join(', ')}`)
  bug.plant(node)
}

function halt(node: LifeNode): void {
  console.log(`halting for the upgrade at height ${node.head.height}`)
  process.exit(0)
}

export function runNode(release: Release): void {
  const [name = '', id = '', genesisFile = '', host = '', p2pPort, apiPort, peers = ''] = process.argv.slice(2)
  const node = createNode(release, name, id, genesisFile)
  if (process.env.BUG) plantBug(node, process.env.BUG)
  node.start()
  process.once('SIGTERM', () => process.exit(0))
  createApi(node).listen(Number(apiPort), host)
  joinNetwork(node, host, Number(p2pPort), peers.split(',').filter(Boolean))
  const tickMs = Math.max(MIN_TICK_MS, node.genesis.blockIntervalMs / TICKS_PER_BLOCK)
  const ticker = setInterval(() => {
    if (!node.isHalted) return node.tick()
    clearInterval(ticker)
    setTimeout(halt, LINGER_MS, node)
  }, tickMs)
}
