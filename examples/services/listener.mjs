// An indexer on `contract.on` of ethers. It has a common mistake: it keeps the events of blocks that a reorg has removed.
import { createServer } from 'node:http'
import { Contract, JsonRpcProvider } from 'ethers'

const { TRELLIS_RPC_URL, TRELLIS_CHAIN_ID, CONTRACT } = process.env
const [host, port] = process.argv.slice(2)
const options = { staticNetwork: true, pollingInterval: 500 }
const provider = new JsonRpcProvider(TRELLIS_RPC_URL, Number(TRELLIS_CHAIN_ID), options)
const contract = new Contract(CONTRACT, ['event Ping(address sender)'], provider)

const pings = new Map()
const keep = ({ blockNumber, blockHash, transactionHash }) =>
  pings.set(`${blockHash} ${transactionHash}`, { height: blockNumber, block: blockHash, transaction: transactionHash })

let height = await provider.getBlockNumber()
await provider.on('block', number => {
  height = number
})
await contract.on('Ping', (_sender, event) => keep(event.log))
for (const log of await contract.queryFilter('Ping')) keep(log)

createServer((request, response) => {
  const answer = request.url === '/status' ? { height } : [...pings.values()]
  response.end(JSON.stringify(answer))
}).listen(Number(port), host)
