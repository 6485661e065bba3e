// Decides whether a Testnet can continue the data of an earlier one, which was either kept after `down` or saved into a
// file. Pure.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { clientWithCalendar } from '../api/testnet/preset-calendar.ts'
import { roleWords } from '../api/testnet/roles.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { pickFamilySettings } from '../clients/families/specs.ts'
import { listed } from '../foundation/text/listed.ts'
import { chainSettingsIn, GENESIS_NAME, mayDefineChain } from './chain-files.ts'
import { clientPorts, sidecarConfigs } from './configs/sidecar-config.ts'
import { expand } from './expand.ts'
import type { ExpandedTestnet } from './spec.ts'

/**
 * The hash of the content of `chain.cosmos.genesisFile`. It is absent when the file is gone, because only a new chain
 * needs it.
 */
export const GENESIS_FILE_ANNOTATION = 'trellis.dev/genesis-file'

/**
 * Maps the phrase that an error uses for a part of the chain to its value. A part that either testnet lacks is
 * not compared.
 */
type ChainParts = ReadonlyMap<string, unknown>

/**
 * Returns what differs between the two chains, as in `the seed, the validators`, or undefined if the data of one fit
 * the other.
 */
export function chainDifference(testnet: Testnet, earlier: Testnet): string | undefined {
  const own = chainOf(testnet)
  const other = chainOf(earlier)
  const differing = (parts: 'fixed' | 'inputs'): string[] =>
    [...other[parts]].flatMap(([what, value]) => {
      const ownValue = own[parts].get(what)
      return ownValue === undefined || value === undefined || hashOf(ownValue) === hashOf(value) ? [] : what
    })
  const inputs = own.genesis === other.genesis ? undefined : differing('inputs')
  const files = changedFiles(testnet, earlier).map(path => `the file ${path}`)
  const all = [...differing('fixed'), ...files, ...(inputs?.length === 0 ? ['the genesis file'] : (inputs ?? []))]
  return all.length > 0 ? listed(all) : undefined
}

/** Returns the paths in `client.files`, other than a genesis, with other settings of the chain in a group of both. */
function changedFiles({ spec }: Testnet, earlier: Testnet): string[] {
  const changed = spec.groups.flatMap(({ name, client }) => {
    const before = earlier.spec.groups.find(group => group.name === name)
    if (!before) return []
    const files = client ? clientWithCalendar(spec, client).files : {}
    const earlierFiles = before.client ? clientWithCalendar(earlier.spec, before.client).files : {}
    return Object.keys({ ...files, ...earlierFiles }).filter(
      path =>
        !GENESIS_NAME.test(path) &&
        mayDefineChain(spec, client?.settingsFiles, path) &&
        hashOf(chainSettingsIn(files[path] ?? '')) !== hashOf(chainSettingsIn(earlierFiles[path] ?? '')),
    )
  })
  return [...new Set(changed)]
}

/**
 * Returns what identifies a testnet's chain. `genesis` is a hash of its genesis. That and the `fixed` parts must be
 * equal in both testnets. The `inputs` only explain why `genesis` differs, because not every client has all of them in
 * its genesis.
 */
function chainOf(testnet: Testnet): { genesis: string; fixed: ChainParts; inputs: ChainParts } {
  const expanded = expand(testnet)
  const { genesis, protocol, nodes, seed } = expanded
  const { validators, accounts, blockIntervalMs, ...rules } = genesis
  const clients = testnet.spec.groups.flatMap(({ client }) => (client ? clientWithCalendar(testnet.spec, client) : []))
  // A Testnet in another folder has other paths to the same scripts.
  const setups = clients.flatMap(({ exec }) => exec?.setup?.map(words => words.map(withoutFolder)) ?? [])
  const genesisFiles = clients.flatMap(({ files }) => Object.entries(files).filter(([path]) => GENESIS_NAME.test(path)))
  return {
    genesis: hashOf([protocol === 'trellis' && genesis, genesisOfClients(expanded)]),
    fixed: new Map<string, unknown>([
      ['the protocol', protocol],
      ['the seed', seed],
      ['the content of `genesisFile`', testnet.metadata.annotations?.[GENESIS_FILE_ANNOTATION]],
      ['the genesis in `client.files`', distinct(genesisFiles).sort()],
      ['the commands of `exec.setup`', distinct(setups)],
      ...nodes.map(
        ({ name, role, client }) => [`the kind of node ${name}`, [roleWords(role)[0], client?.client.name]] as const,
      ),
    ]),
    inputs: new Map<string, unknown>([
      ['the validators', validators],
      ['the funded accounts, which include those of the load', accounts],
      ['the block interval', blockIntervalMs],
      ['the rules in `spec.chain`', { rules, ...pickFamilySettings(expanded) }],
    ]),
  }
}

/**
 * Returns the hashes of the genesis that the presets write. No genesis contains a network address or a path, so this
 * passes made-up ones.
 */
function genesisOfClients(expanded: ExpandedTestnet): string[] {
  if (expanded.protocol === 'trellis') return []
  const portsOf = clientPorts(expanded, true)
  const address = { host: '127.0.0.1', p2p: 1, http: 2, admin: 3 }
  const configs = sidecarConfigs(expanded, {
    direct: true,
    addresses: new Map(expanded.nodes.map(({ name }) => [name, { ...address, client: portsOf(name) }])),
    dataDirOf: () => '/data',
    commandOf: (_, command) => [...command],
  })
  return distinct(configs.map(({ genesisHash }) => genesisHash)).sort()
}

const withoutFolder = (word: string): string => word.replace(/^\.{0,2}\/(.*\/)?/, '')
const distinct = (values: readonly unknown[]): string[] => [...new Set(values.map(hashOf))]
const hashOf = (value: unknown): string => bytesToHex(sha256(utf8ToBytes(JSON.stringify(value))))
