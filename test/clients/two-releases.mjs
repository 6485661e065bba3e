// A chain with one proposer and two releases, whose blocks differ in how they are hashed. Each refuses the blocks of the other.
//   node two-releases.mjs NAME GENESIS HOST P2P-PORT API-PORT PEERS [v2]
//   node two-releases.mjs halt API-URL HEIGHT      puts a halt into the chain
import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'

if (process.argv[2] === 'halt') {
  const { ok } = await fetch(`${process.argv[3]}/halt/${process.argv[4]}`)
  process.exit(ok ? 0 : 1)
}

const [name, genesisFile, host, p2pPort, apiPort, peerList, release = 'v1'] = process.argv.slice(2)
const { validators, blockIntervalMs } = JSON.parse(readFileSync(genesisFile, 'utf8'))
const isProposer = name === validators[0].name
const peers = peerList.split(',')
const stored = readFileSync('blocks.jsonl', { encoding: 'utf8', flag: 'a+' }).split('\n').slice(0, -1)
const chain = [{ height: 0, hash: 'genesis' }, ...stored.map(line => JSON.parse(line))]
let orderedHalt
let connected = []

const hashOf = ({ hash: _, ...block }) =>
  createHash('sha256')
    .update(JSON.stringify([release, block]))
    .digest('hex')
const hasHalted = () => release === 'v1' && chain.at(-1).height === chain.at(-1).haltAt

function append(block) {
  if (hasHalted() || block.parent !== chain.at(-1).hash) return
  if (block.hash !== hashOf(block)) throw new Error(`block ${block.height} is not one of ${release}`)
  appendFileSync('blocks.jsonl', `${JSON.stringify(block)}\n`)
  chain.push(block)
}

function propose() {
  const { height, hash, haltAt = orderedHalt } = chain.at(-1)
  const block = { height: height + 1, parent: hash, time: Date.now(), producer: name, haltAt }
  append({ ...block, hash: hashOf(block) })
}

async function follow() {
  const asked = peers.map(async peer => {
    const answer = await fetch(`http://${peer}/blocks/${chain.length}`, { signal: AbortSignal.timeout(1_000) })
    return { name: answer.headers.get('node'), blocks: await answer.json() }
  })
  const answers = (await Promise.allSettled(asked)).flatMap(({ value }) => value ?? [])
  connected = answers.map(peer => peer.name)
  for (const { blocks } of answers) blocks.forEach(append)
}

function serve(request, response) {
  const [, kind, number] = request.url.split('/')
  if (kind === 'halt') orderedHalt = Number(number)
  const from = Math.max(1, Number(number))
  const answer = kind === 'blocks' ? chain.slice(from, from + 50) : { ...chain.at(-1), peers: connected }
  response.writeHead(200, { node: name }).end(JSON.stringify(answer))
}

for (const port of [p2pPort, apiPort]) createServer(serve).listen(Number(port), host)
if (isProposer) setInterval(propose, blockIntervalMs)
setInterval(follow, blockIntervalMs / 2)
// The delay lets its peers get the last block.
setInterval(() => hasHalted() && setTimeout(() => process.exit(0), 1_000), 100)
process.on('SIGTERM', () => process.exit(0))
