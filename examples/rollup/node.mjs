// A small chain on top of Ethereum. It has one block for each of Ethereum's, and credits the deposits into a contract there.
// It never takes a credit back, so it is safe only if it waits until a deposit is `finalized`.
//   node node.mjs HOST PORT latest|finalized
import { createHash } from 'node:crypto'
import { renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { setTimeout } from 'node:timers/promises'

const [host, port, creditedUpTo] = process.argv.slice(2)
const { TRELLIS_ETHEREUM_RPC_URL: url, TRELLIS_ETHEREUM_PORTAL_ADDRESS: address } = process.env
const blocks = []
const credits = new Map()

const sha256 = text => createHash('sha256').update(text).digest('hex')

async function ask(method, ...params) {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    signal: AbortSignal.timeout(3_000),
  }
  const response = await fetch(url, { ...request, body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }) })
  const { result, error } = await response.json()
  if (!result) throw new Error(`${method}: ${error?.message ?? 'no result'}`)
  return result
}

/** Follows Ethereum's head, also through a reorg. */
async function deriveBlocks() {
  const branch = []
  let origin = await ask('eth_getBlockByNumber', 'latest', false)
  while (blocks[Number(origin.number)]?.hash !== sha256(origin.hash)) {
    branch.unshift({ height: Number(origin.number), hash: sha256(origin.hash), parent: sha256(origin.parentHash) })
    if (branch[0].height === 0) break
    origin = await ask('eth_getBlockByHash', origin.parentHash, false)
  }
  if (branch.length === 0) return
  blocks.splice(branch[0].height, Infinity, ...branch)
  const { height, hash } = blocks.at(-1)
  writeFileSync('status.new', JSON.stringify({ height, hash, blocks: blocks.slice(1) }))
  renameSync('status.new', 'status.json')
}

async function creditDeposits() {
  for (const { blockHash, logIndex, data } of await ask('eth_getLogs', {
    address,
    fromBlock: '0x0',
    toBlock: creditedUpTo,
  }))
    credits.set(`${blockHash.slice(0, 10)}/${logIndex}`, Number(data))
}

createServer((_, response) =>
  response.end(JSON.stringify([...credits].map(([id, amount]) => ({ id, amount })))),
).listen(Number(port), host)

for (; ; await setTimeout(250))
  await deriveBlocks()
    .then(creditDeposits)
    .catch(error => console.error(error.message))
