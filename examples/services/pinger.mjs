// Gives the indexers something to index: deploys a contract that emits Ping(sender), and calls it every second.
import { setTimeout } from 'node:timers/promises'
import { id, JsonRpcProvider, Wallet } from 'ethers'

const { TRELLIS_RPC_URL, TRELLIS_CHAIN_ID, TRELLIS_ACCOUNT_0_PRIVATE_KEY, CONTRACT } = process.env
const provider = new JsonRpcProvider(TRELLIS_RPC_URL, Number(TRELLIS_CHAIN_ID), { staticNetwork: true })
const wallet = new Wallet(TRELLIS_ACCOUNT_0_PRIVATE_KEY, provider)

// CALLER PUSH0 MSTORE, PUSH32 topic PUSH1 32 PUSH0 LOG1. The ten bytes before it copy these 40 to memory and return them.
const code = `335f527f${id('Ping(address)').slice(2)}60205fa1`
const deployment = `0x6028600a5f3960285ff3${code}`

for (;;) {
  try {
    const nonce = await wallet.getNonce('pending')
    await wallet.sendTransaction({
      nonce,
      gasLimit: 200_000,
      ...(nonce === 0 ? { data: deployment } : { to: CONTRACT }),
    })
  } catch (error) {
    console.error(error.shortMessage ?? error.message)
  }
  await setTimeout(1_000)
}
