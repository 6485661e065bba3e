// A program without a preset: the testnet's file says how it is started and asked. docs/clients.md explains the placeholders.

import { utf8ToBytes } from '@noble/hashes/utils.js'
import { type ExecSettings, PLACEHOLDER, type peerPlaceholders, type placeholders } from '../../api/protocols.ts'
import type { Client, ClientNode } from './client.ts'

const GENESIS = 'genesis.json'

/** Blocks that some nodes missed. */
const CATCH_UP_MS = 30_000

/** Of a node; its peers are written as the testnet's file says. */
const ownValues: Readonly<Record<Exclude<(typeof placeholders)[number], 'peers'>, (node: ClientNode) => string>> = {
  name: ({ name }) => name,
  home: ({ home }) => home,
  host: ({ listen }) => listen.host,
  'port.p2p': ({ listen }) => String(listen.p2p),
  'port.api': ({ listen }) => String(listen.api),
  key: ({ keys }) => keys.network.seed,
  'validator.key': ({ keys }) => keys.validator?.seed ?? '',
  genesis: ({ home }) => `${home}/${GENESIS}`,
}

/** `values` by placeholder; others stay as they are. */
export const fill = (text: string, values: Readonly<Record<string, string>>): string =>
  text.replace(PLACEHOLDER, (whole, name: string) => values[name] ?? whole)

type IdOfKey = (publicKey: string) => string

/** `libp2pId` is a parameter, so that companions do not load libp2p's keys. */
export function execClient(exec: ExecSettings, libp2pId: IdOfKey): Client {
  const [program = '', ...args] = exec.command
  const others = [...exec.prepare, exec.status ?? [], exec.submit ?? []].flatMap(([first]) => first ?? [])
  return {
    name: 'exec',
    makesBlocks: true,
    program,
    otherPrograms: others,
    ports: { p2p: 17_450, api: 17_451 },
    endpoints: { rpc: 'http://{host}:{port.api}' },
    peerId: publicKey => publicKey,
    ...(exec.submit && { canary: async (runAt, index) => utf8ToBytes(`trellis-${runAt}-${index}`) }),
    // Programs that dial less and less often wait at most as long as the peers were away.
    healMs: cutMs => CATCH_UP_MS + cutMs,
    launch: node => {
      const values = valuesOf(node, exec.peer, libp2pId)
      const filled = (command: readonly string[]): string[] => command.map(word => fill(word, values))
      return {
        args: filled(args),
        files: { [GENESIS]: genesis(node) },
        genesis: GENESIS,
        initial: {},
        chainData: exec.chainData ?? ['.'],
        placeholders: values,
        prepare: exec.prepare.map(filled),
        ...(exec.status && { status: filled(exec.status) }),
        ...(exec.api && { speaks: exec.api }),
        ...(exec.submit && { submit: filled(exec.submit) }),
      }
    },
  }
}

function valuesOf(node: ClientNode, peer: string, libp2pId: IdOfKey): Record<string, string> {
  const own = Object.entries(ownValues).map(([name, of]) => [name, of(node)])
  const peers = node.peers.map(({ name, peerId, host, port }) => {
    const values: Record<(typeof peerPlaceholders)[number], string> = {
      name,
      id: peerId,
      'id.libp2p': libp2pId(peerId),
      host,
      port: String(port),
    }
    return fill(peer, values)
  })
  return { ...Object.fromEntries(own), peers: peers.join(',') }
}

const genesis = ({ chain }: ClientNode) => ({
  chain: chain.id,
  time: new Date(chain.genesisTime).toISOString(),
  blockIntervalMs: chain.blockIntervalMs,
  maxBlockBytes: chain.maxBlockBytes,
  validators: chain.validators,
})
