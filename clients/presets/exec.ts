// A preset is a filled-in `exec`: the testnet's file changes any part of it, or fills in the empty one (docs/guides/own-client.md).
import { utf8ToBytes } from '@noble/hashes/utils.js'
import { apiSettingsOf } from '../../api/client-api.ts'
import { commandIn, type ExecSettings, hasOwnQuery, parsePort, sendsTransactions } from '../../api/exec.ts'
import { placeholdersIn } from '../../api/placeholders.ts'
import { usualPorts } from '../../api/protocols.ts'
import { milliseconds } from '../../api/units.ts'
import { btcd } from '../bitcoin/preset/btcd.ts'
import type { Client, ClientNode } from './client.ts'
import { portsIn, usualEndpoint } from './endpoints.ts'

/** The file behind `{genesis}`. */
export const CHAIN_FILE = 'trellis-genesis.json'

/** Blocks that some nodes missed. */
const CATCH_UP_MS = 30_000

/** The client of `protocol: exec` before its file says anything. */
const withApi: Client = {
  name: 'exec',
  program: '',
  ports: usualPorts.exec,
  endpoints: { rpc: 'http://{host}:{port.api}' },
  peerId: publicKey => publicKey,
  // Programs that dial less and less often wait at most as long as the peers were away.
  healMs: cutMs => CATCH_UP_MS + cutMs,
  launch: () => ({ args: [], files: {}, genesis: CHAIN_FILE, initial: {} }),
}

/** Returns the client of `protocol: exec`. It has no endpoint if its settings never mention the port of an API. */
export function anyProgram(settings: { readonly exec?: ExecSettings | undefined }): Client {
  const { api, ports, submit, produce } = settings.exec ?? {}
  const hasRequests = api !== undefined || [submit, produce].some(each => each && !commandIn(each))
  const hasApi = hasRequests || ports?.api !== undefined || placeholdersIn(settings).includes('port.api')
  return hasApi ? withApi : { ...withApi, endpoints: {} }
}

/** Returns the client with the program, ports, timers and transactions that the file gives it. */
export function withExec(base: Client, exec: ExecSettings | undefined): Client {
  if (!exec) return base
  const { canary: presetCanary, hasOtherApplication, ...rest } = base
  const ports = Object.entries(exec.ports ?? {}).map(([name, port]) => ({ name, ...parsePort(port) }))
  const udp = ports.flatMap(({ name, isUdp }) => (isUdp ? [name] : []))
  // In a pod the heal begins while a restarted client still shuts down.
  const startMs = milliseconds(exec.startTimeout ?? '0s') + milliseconds(exec.stopTimeout ?? '0s')
  const sideCommands = exec.processes?.map(({ command }) => command) ?? []
  const commands = [
    ...sideCommands,
    ...(exec.setup ?? []),
    ...(exec.prepare ?? []),
    exec.status,
    exec.watch,
    commandIn(exec.submit),
    commandIn(exec.produce),
  ]
  const peerTexts = [exec.peer, exec.member, ...(exec.processes ?? []).map(({ peer }) => peer)].flatMap(
    text => text ?? [],
  )
  const peerPorts = peerTexts.flatMap(portsIn).filter(name => name !== 'p2p')
  const { accounts, closedMethods, endpoints: given = {} } = exec
  // Through these the processes of a node control each other, as through an engine port or that of a signer.
  const inner = exec.processes?.flatMap(({ listens, connects }) => [listens ?? [], connects ?? []].flat()) ?? []
  const spoken = [...Object.keys(base.ports), ...udp, ...peerPorts, ...inner, ...Object.values(given).flatMap(portsIn)]
  const further = ports.flatMap(({ name }) => (spoken.includes(name) ? [] : [[name, usualEndpoint(name)] as const]))
  const usual = Object.entries(base.endpoints).filter(([, url]) => !portsIn(url).some(port => udp.includes(port)))
  const endpoints = { ...Object.fromEntries([...usual, ...further]), ...given }
  // The file's own query may not list transactions, and those of the preset would then count as lost.
  const hasCoins = apiSettingsOf(exec.api).startingBlocks
  const ownCanary = hasCoins && !exec.submit ? btcd.canary : sendsTransactions(exec) ? textCanary : undefined
  const canary = ownCanary ?? (hasOwnQuery(exec) ? undefined : presetCanary)
  return {
    ...rest,
    ...(canary && { canary }),
    ...(hasOtherApplication && !ownCanary && { hasOtherApplication }),
    ...(exec.setup && { hasSetup: true }),
    ...(exec.produce && { isTriggered: true }),
    ...(hasCoins && { chainId: 'regtest', accounts: regtestAccounts }),
    program: exec.command?.[0] ?? base.program,
    otherPrograms: commands.flatMap(command => command?.[0] ?? []).filter(name => name !== exec.command?.[0]),
    ports: { ...base.ports, ...Object.fromEntries(ports.map(({ name, number }) => [name, number])) },
    udp,
    peerPorts,
    endpoints: Object.fromEntries(Object.entries(endpoints).filter(([, url]) => url !== '')),
    ...(closedMethods && { closedMethods }),
    ...(accounts && { accounts: async () => accounts }),
    healMs: (cutMs, hasSeeds) => base.healMs(cutMs, hasSeeds) + startMs,
  }
}

const regtestAccounts = async () => (await import('../bitcoin/preset/blocks.ts')).fundedAccounts('regtest')

/** A canary that is plain text, from which a command or a sidecar makes the transaction. */
export const textCanary = async (runAt: number, index: number): Promise<Uint8Array> =>
  utf8ToBytes(`trellis-${runAt}-${index}`)

/** Whether the bytes are those of `textCanary`, and not a transaction. */
export const isTextCanary = (bytes: Uint8Array): boolean => /^trellis-\d+-\d+$/.test(new TextDecoder().decode(bytes))

/** Returns the content of `CHAIN_FILE`. `secp256k1Of` gives the compressed public key that belongs to an ed25519 one. */
export const chainDocument = (chain: ClientNode['chain'], secp256k1Of: (publicKey: string) => string) => ({
  chain: chain.id,
  time: new Date(chain.genesisTime).toISOString(),
  blockIntervalMs: chain.blockIntervalMs,
  maxBlockBytes: chain.maxBlockBytes,
  validators: chain.validators.map(each => ({ ...each, secp256k1: secp256k1Of(each.publicKey) })),
})
