// The contract on Ethereum that takes deposits. `deploy` creates it, and `deposit` pays TRELLIS_AMOUNT into it.
import { writeFileSync } from 'node:fs'
import { JsonRpcProvider, Wallet } from 'ethers'

const { TRELLIS_RPC_URL, TRELLIS_CHAIN_ID, TRELLIS_ACCOUNT_0_PRIVATE_KEY, TRELLIS_PORTAL_ADDRESS, TRELLIS_AMOUNT } =
  process.env
const provider = new JsonRpcProvider(TRELLIS_RPC_URL, Number(TRELLIS_CHAIN_ID), {
  staticNetwork: true,
  pollingInterval: 250,
})
const wallet = new Wallet(TRELLIS_ACCOUNT_0_PRIVATE_KEY, provider)

// It logs each amount: CALLVALUE PUSH0 MSTORE, PUSH1 32 PUSH0 LOG0. The ten bytes before it copy these seven to memory and return them.
const DEPLOYMENT = '0x6007600a5f3960075ff3345f5260205fa0'

if (process.argv[2] === 'deploy') {
  const { contractAddress } = await (await wallet.sendTransaction({ data: DEPLOYMENT })).wait()
  writeFileSync('outputs.json', JSON.stringify({ address: contractAddress }))
} else {
  await wallet.sendTransaction({ to: TRELLIS_PORTAL_ADDRESS, value: TRELLIS_AMOUNT, gasLimit: 100_000 })
}
provider.destroy()
