// Signs the bank transfers of a Cosmos SDK chain with CosmJS, and reads them from blocks.

import {
  type Coin,
  DirectEthSecp256k1Wallet,
  DirectSecp256k1Wallet,
  makeAuthInfoBytes,
  makeSignDoc,
} from '@cosmjs/proto-signing'
import { MsgSend } from 'cosmjs-types/cosmos/bank/v1beta1/tx'
import { PubKey } from 'cosmjs-types/cosmos/crypto/secp256k1/keys'
import { TxBody, TxRaw } from 'cosmjs-types/cosmos/tx/v1beta1/tx'
import type { Any } from 'cosmjs-types/google/protobuf/any'
import { TRANSFER_GAS_LIMIT } from './fee.ts'

const keyTypes = [
  [DirectSecp256k1Wallet, '/cosmos.crypto.secp256k1.PubKey'],
  [DirectEthSecp256k1Wallet, '/cosmos.evm.crypto.v1.ethsecp256k1.PubKey'],
] as const

export interface CosmosAccount {
  readonly address: string
  /** The key is in hex. */
  readonly privateKey: string
}

interface Transfer {
  readonly chainId: string
  readonly accountNumber: bigint
  readonly sequence: bigint
  /** A bank transfer, or another message that needs no more gas. */
  readonly message: MsgSend | Any
  readonly fee: Coin | undefined
  readonly memo: string
}

export type TransferSigner = (transfer: Transfer) => Promise<Uint8Array>

interface UnsignedTransaction extends Omit<Transfer, 'message'> {
  readonly messages: readonly Any[]
  readonly gas: number
  readonly feeGranter?: string | undefined
}

export interface CosmosSigner {
  readonly address: string
  sign(transaction: UnsignedTransaction): Promise<Uint8Array>
  /** Returns the signer of another key of the same type. */
  withKey(privateKey: Uint8Array): Promise<CosmosSigner>
}

async function signerOfKey(keyType: (typeof keyTypes)[number], key: Uint8Array, prefix: string): Promise<CosmosSigner> {
  const [kind, typeUrl] = keyType
  const wallet = await kind.fromKey(key, prefix)
  const [account] = await wallet.getAccounts()
  if (!account) throw new Error('CosmJS has made a wallet without an account')
  const { address } = account
  const pubkey = { typeUrl, value: PubKey.encode({ key: account.pubkey }).finish() }
  return {
    address,
    withKey: other => signerOfKey(keyType, other, prefix),
    async sign({ chainId, accountNumber, sequence, messages, fee, gas, feeGranter, memo }) {
      const body = TxBody.encode(TxBody.fromPartial({ messages: [...messages], memo })).finish()
      const auth = makeAuthInfoBytes([{ pubkey, sequence }], fee ? [fee] : [], gas, feeGranter, undefined)
      const { signed, signature } = await wallet.signDirect(address, makeSignDoc(body, auth, chainId, accountNumber))
      return TxRaw.encode({ ...signed, signatures: [Uint8Array.fromBase64(signature.signature)] }).finish()
    },
  }
}

/** Returns the signer for the type of key that gives the account's address; undefined if none does. */
export async function cosmosSigner({ address, privateKey }: CosmosAccount): Promise<CosmosSigner | undefined> {
  const [, hex] = /^(?:0x)?([0-9a-f]{64})$/i.exec(privateKey) ?? []
  const [, prefix] = /^([a-z].*)1[a-z0-9]{38}$/.exec(address) ?? []
  if (!hex || !prefix) return undefined
  for (const keyType of keyTypes) {
    const signer = await signerOfKey(keyType, Uint8Array.fromHex(hex), prefix)
    if (signer.address === address) return signer
  }
  return undefined
}

/** Returns what signs the account's transfers; undefined if its key does not give its address. */
export async function transferSigner(account: CosmosAccount): Promise<TransferSigner | undefined> {
  const signer = await cosmosSigner(account)
  if (!signer) return undefined
  return ({ message, ...rest }) => {
    const packed =
      'typeUrl' in message ? message : { typeUrl: MsgSend.typeUrl, value: MsgSend.encode(message).finish() }
    return signer.sign({ ...rest, messages: [packed], gas: TRANSFER_GAS_LIMIT })
  }
}

/** Returns whether a transaction is unordered, so that it uses no sequence (Cosmos SDK, ADR 70). */
export function isUnordered(transaction: Uint8Array): boolean {
  return decodeBody(transaction)?.unordered === true
}

/** Returns the message of a transaction that is one bank transfer, and undefined for any other bytes. */
export function decodeTransfer(transaction: Uint8Array): MsgSend | undefined {
  const [first, second] = decodeBody(transaction)?.messages ?? []
  return first?.typeUrl === MsgSend.typeUrl && !second ? unlessMalformed(() => MsgSend.decode(first.value)) : undefined
}

const decodeBody = (transaction: Uint8Array) =>
  unlessMalformed(() => TxBody.decode(TxRaw.decode(transaction).bodyBytes))

function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch {
    // A proposer may add data that is no transaction, such as vote extensions.
    return undefined
  }
}
