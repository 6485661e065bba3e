// What an application needs to use a testnet: the URLs of its nodes, and accounts with funds (docs/applications.md).

/** The words that test tools of many chains use. */
export const DEVELOPER_MNEMONIC = 'test test test test test test test test test test test junk'

/** An account that has funds from the start, and that Trellis itself never spends from. */
export interface ApplicationAccount {
  readonly address: string
  /** As the chain's own tools import it: hex, or WIF for Bitcoin. */
  readonly privateKey: string
  /** Where the key derives from a mnemonic: its words, and the path of this key. */
  readonly mnemonic?: string
  readonly hdPath?: string
  /** Where a chain has coins instead of balances: the account's coin, as `TXID:INDEX`. */
  readonly outpoint?: string
}

/** URLs by name. The usual names are `rpc`, `websocket`, `grpc`, `rest` and `metrics`. */
export type Endpoints = Readonly<Record<string, string>>

/** What only a running client knows of its chain, such as `chainId`, `denom` or `prefix`. */
export type ChainParameters = Readonly<Record<string, string>>
