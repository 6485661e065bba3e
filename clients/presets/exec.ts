// The empty client of `protocol: exec`, which the Testnet's `exec` fills in (docs/guides/own-client.md). A preset is
// like a filled-in `exec`, of which the Testnet can change any part.
import { commandIn, type ExecSettings } from '../../api/client/exec.ts'
import { placeholdersIn } from '../../api/client/placeholders.ts'
import { knownClients } from '../../api/testnet/protocols.ts'
import type { Client, ClientNode } from './client.ts'

/** The placeholder `{genesis}` stands for this file. */
export const CHAIN_FILE = 'trellis-genesis.json'

/** After a fault, nodes get this time to fetch the blocks that they missed. */
const CATCH_UP_MS = 30_000

/** The client of `protocol: exec` before its file says anything. */
const withApi: Client = {
  name: 'exec',
  program: '',
  ports: knownClients.exec.ports,
  endpoints: { rpc: 'http://{host}:{port.api}' },
  peerId: publicKey => publicKey,
  // A program that dials less and less often waits at most as long as its peers were away. IBFT (EIP-650) and its
  // relatives also double the timeout of each round, and may then wait as long again for a round to end.
  healMs: (cutMs, network) => CATCH_UP_MS + cutMs + (network?.votesInRounds ? cutMs : 0),
  launch: () => ({ args: [], files: {}, genesis: CHAIN_FILE, initial: {} }),
}

/** Returns the client of `protocol: exec`. It has no endpoint if its settings never mention the port of an API. */
export function anyProgram(settings: { readonly exec?: ExecSettings | undefined }): Client {
  const { api, ports, submit, produce, lookup, read } = settings.exec ?? {}
  const hasRequests = (api ?? lookup ?? read) !== undefined || [submit, produce].some(each => each && !commandIn(each))
  const hasApi = hasRequests || ports?.api !== undefined || placeholdersIn(settings).includes('port.api')
  return hasApi ? withApi : { ...withApi, endpoints: {} }
}

/**
 * Returns the content of `CHAIN_FILE`. `secp256k1Of` gives the compressed public key that belongs to an ed25519 one.
 */
export const chainDocument = (chain: ClientNode['chain'], secp256k1Of: (publicKey: string) => string) => ({
  chain: chain.id,
  time: new Date(chain.genesisTime).toISOString(),
  blockIntervalMs: chain.blockIntervalMs,
  maxBlockBytes: chain.maxBlockBytes,
  validators: chain.validators.map(each => ({ ...each, secp256k1: secp256k1Of(each.publicKey) })),
})
