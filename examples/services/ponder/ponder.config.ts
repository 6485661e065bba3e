import { createConfig } from 'ponder'
import { parseAbi } from 'viem'

const { HOME, TRELLIS_CHAIN_ID, TRELLIS_RPC_URL, CONTRACT } = process.env

export default createConfig({
  // HOME is the folder of the service, on which faults of disks and wipes act.
  database: { kind: 'pglite', directory: `${HOME}/database` },
  chains: { testnet: { id: Number(TRELLIS_CHAIN_ID), rpc: TRELLIS_RPC_URL } },
  contracts: {
    Pinged: { chain: 'testnet', abi: parseAbi(['event Ping(address sender)']), address: CONTRACT as `0x${string}` },
  },
})
