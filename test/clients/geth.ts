// What tests that ask geth itself share.
import { commitmentToVersionedHash, concat, fromRlp, type Hex, pad, parseGwei, slice, toHex, toRlp } from 'viem'
import { privateKeyToAccount } from 'viem/accounts'
import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import { CHAIN_ID } from '../../clients/ethereum/preset/ethereum.ts'
import { developerKeys } from '../../clients/ethereum/preset/keys.ts'
import { until } from '../cluster/until.ts'

/**
 * Sends from a developer account, counted from the last, and returns the id. It cannot be repeated, so it has no
 * timeout.
 */
export async function sendEthereumTransaction(
  node: ExecutionConfig,
  account: number,
  nonce: number,
  dataBytes = 0,
): Promise<string> {
  const from = privateKeyToAccount(developerKeys.at(-1 - account) as Hex)
  const fees = {
    gas: BigInt(21_000 + 40 * dataBytes),
    maxFeePerGas: parseGwei('100'),
    maxPriorityFeePerGas: parseGwei('1'),
  }
  const data = toHex(new Uint8Array(dataBytes))
  return await sendSigned(
    node,
    await from.signTransaction({ ...fees, chainId: CHAIN_ID, to: from.address, nonce, data }),
  )
}

/** The commitment of a blob of zeros, and each of its proofs. */
const INFINITY = `0xc0${'00'.repeat(47)}` as const
export const EMPTY_BLOB_HASH = commitmentToVersionedHash({ commitment: INFINITY })

/**
 * Sends a transaction with a blob, and one that asks the beacon chain for a withdrawal (EIP-7002). Returns their ids.
 */
export async function sendBlobAndWithdrawal(node: ExecutionConfig): Promise<string[]> {
  await untilBlobsCanBeChecked(node)
  const [first, second] = developerKeys.map(key => privateKeyToAccount(key as Hex))
  const fields = {
    chainId: CHAIN_ID,
    gas: 500_000n,
    maxFeePerGas: parseGwei('10'),
    maxPriorityFeePerGas: parseGwei('1'),
  }
  const signed = await first!.signTransaction({
    ...fields,
    to: first!.address,
    maxFeePerBlobGas: parseGwei('1'),
    blobVersionedHashes: [EMPTY_BLOB_HASH],
  })
  // As it travels since Osaka (EIP-7594).
  const sidecar = ['0x01', [toHex(new Uint8Array(131_072))], [INFINITY], Array<Hex>(128).fill(INFINITY)] as const
  const withdrawal = {
    to: '0x00000961Ef480Eb55e80D19ad83579A64c007002',
    value: 1n,
    data: toHex(new Uint8Array(56)),
  } as const
  return [
    await sendSigned(node, concat(['0x03', toRlp([fromRlp(slice(signed, 1)), ...sidecar])])),
    await sendSigned(node, await second!.signTransaction({ ...fields, ...withdrawal })),
  ]
}

/** The first check of a proof loads tables. On a busy machine that takes longer than geth allows a request. */
export async function untilBlobsCanBeChecked(node: ExecutionConfig): Promise<void> {
  // The precompiled contract of EIP-4844, with the proof that the empty blob is 0 at 0.
  const proof = {
    to: pad('0x0a', { size: 20 }),
    data: concat([EMPTY_BLOB_HASH, pad('0x', { size: 64 }), INFINITY, INFINITY]),
  }
  let answer: RpcAnswer = {}
  await until('geth checks a proof', { withinMs: 60_000, describe: () => JSON.stringify(answer) }, async () => {
    answer = await call(node, 'eth_call', proof, 'latest').catch((error: Error) => ({ error: error.message }))
    return answer.result
  })
}

interface RpcAnswer {
  readonly result?: string
  readonly error?: unknown
}

async function call({ client }: ExecutionConfig, method: string, ...params: unknown[]): Promise<RpcAnswer> {
  const response = await fetch(`http://${client.host}:${client.api}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
  })
  return (await response.json()) as RpcAnswer
}

async function sendSigned(node: ExecutionConfig, signed: string): Promise<string> {
  const { result, error } = await call(node, 'eth_sendRawTransaction', signed)
  if (result === undefined) throw new Error(`geth refused the transaction: ${JSON.stringify(error)}`)
  return result.slice(2)
}
