// Holds the templates of the commented files that `trellis init` writes.

import { chainFieldOf } from '../../api/check/clients/protocol.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { type ClientName, isPresetFile, type PresetFile } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'

/** `trellis` stands for the built-in node. */
export type StarterClient = 'trellis' | ClientName | PresetFile | 'exec'

export const STARTER_NAME = 'mynet'
export const starterFiles = {
  testnet: 'testnet.yaml',
  experiment: 'experiment.yaml',
  testnetSchema: 'testnet.schema.json',
  experimentSchema: 'experiment.schema.json',
} as const

const BUILT_IN_GROUPS = `    # The other nodes find their peers through this one.
    - name: boot
      role: bootstrap
    # Produces blocks and votes. The nodes are called validator-0 to validator-3.
    - name: validator
      role: validator
      count: 4
    # Sends transactions; \`spec.load\` sets their rate.
    - name: load
      role: load`

const EXEC_CLIENT = `      client:
        exec:
          # Replace this with your program. It must listen at {host} and dial only {peers}. {genesis} is a JSON file with the
          # validators, and {validator.key} the key of this one. A word that begins with ./ is a path relative to this file.
          command: [./mychaind, --home, '{home}', --genesis, '{genesis}', --key, '{validator.key}',
            --listen, '{host}:{port.p2p}', --api, '{host}:{port.api}', --peers, '{peers}']
          # Write this script. It prints the head, and the main chain from height {from} on. A hash may be any text:
          #   { "height": 12, "hash": "...", "blocks": [{ "height": 12, "hash": "...", "parent": "...", "time": 1767225600000 }] }
          # If your program has a JSON API over HTTP, write \`api\` instead, and no script (docs/guides/json-apis.md).
          status: [./status.sh, '{host}:{port.api}', '{from}']
          # Optional: sends a transaction and prints its id, so that a verdict can tell whether any was lost.
          # submit: [./submit.sh, '{host}:{port.api}', '{transaction}']
          # Optional: runs before the first start.
          # prepare: [[./mychaind, init, --home, '{home}']]`

const EXEC_PROMISES = `
    # Declare what your chain guarantees, because a verdict demands no more than that. Without these lines, a run can pass
    # although the chain halts during a fault, or a validator stops proposing. The values below are those of a chain like
    # Tendermint. "What the chain promises" in Trellis' docs/guides/own-client.md explains how to choose yours.
    # promises:
    #   blocks: turns            # or leader, slots, lottery
    #   finality: instant        # or checkpoints, none. Unless it is none, \`status\` must print \`finalized\`
    #   survivesCrash: blocks    # or finalized, nothing
    # The share of the validators that finalizes a block. 1/2 means a majority, as in Raft.
    # finality: { quorum: 2/3 }`

const starterFor = (client: StarterClient) => Object.values(clients).find(({ name }) => name === client)?.starter

const presetClient = (client: ClientName | PresetFile): string => `      client:
        preset: ${client}
        # Your own build, which takes the same arguments:
        # command: ./build/${starterFor(client)?.command ?? client}`

const clientGroups = (
  client: Exclude<StarterClient, 'trellis'>,
): string => `    # Produces blocks. The nodes are called validator-0 to validator-3.
    - name: validator
      role: validator
      count: 4
${client === 'exec' ? EXEC_CLIENT : presetClient(client)}`

function calendarLines(client: Exclude<StarterClient, PresetFile>): string {
  if (client === 'exec')
    return `
    # Runs go on beyond the epochs and forks that you name here (docs/guides/calendar.md).
    # calendar: { epoch: { every: 50 } }`
  const hasShortPeriods = client !== 'trellis' && 'periods' in clients[client].variations
  return hasShortPeriods
    ? `
    # This gives the chain periods and forks that a run can reach (docs/guides/calendar.md).
    # periods: short`
    : ''
}

const chainLines = (client: Exclude<StarterClient, PresetFile>): string => `  chain:
    ${client === 'trellis' ? 'protocol: trellis' : chainFieldOf(client)}
    # The mean time between blocks${client === 'exec' ? '. Without it, each run measures it' : ''}.
    ${client === 'exec' ? '# ' : ''}blockInterval: ${starterFor(client)?.blockInterval ?? '1s'}${client === 'exec' ? EXEC_PROMISES : ''}${calendarLines(client)}`

/** Returns the text of the testnet's file. */
export function renderStarterTestnet(client: StarterClient): string {
  return `# yaml-language-server: $schema=./${starterFiles.testnetSchema}
# The network to run. An editor with YAML support completes and explains every field.
apiVersion: ${API_VERSION}
kind: Testnet
metadata:
  name: ${STARTER_NAME}
spec:
${isPresetFile(client) ? '  # The preset brings the block interval and the promises of its chain. `chain` overrides them.' : chainLines(client)}
  # To make every link as slow as a real one:
  # network:
  #   links:
  #     - { delay: 40ms, jitter: 2ms }
  groups:
${client === 'trellis' ? BUILT_IN_GROUPS : clientGroups(client)}
`
}

/** Returns the text of the experiment's file. */
export function renderStarterExperiment(client: StarterClient, lacksSubmit: boolean): string {
  const lostTransactions =
    client === 'exec' ? 'Needs `submit` in the testnet.\n    # ' : 'Every accepted one must reach a block.\n    '
  const transactions = lacksSubmit
    ? 'This preset has no `submit`, so Trellis sends no test transactions.'
    : `Trellis sends test transactions during the run. ${lostTransactions}lostTransactions: 0`
  return `# yaml-language-server: $schema=./${starterFiles.experimentSchema}
# Cuts the testnet in half, reconnects it, and judges whether it heals.
apiVersion: ${API_VERSION}
kind: ChaosExperiment
metadata:
  name: halves
spec:
  testnet: ${STARTER_NAME}
  # The faults begin once all nodes follow one growing chain.
  faults:
    - name: cut
      duration: 20s
      partition:
        shape: halves
    # Faults may overlap or follow each other. This one kills a validator, and starts it again after 10s:
    # - name: crash
    #   at: 25s
    #   duration: 10s
    #   select: { roles: [validator], count: 1 }
    #   kill: {}
  limits:
    # No node reverts more blocks than this.
    - { figure: reorgDepth, during: recovery, atMost: 40 }
  # The run fails unless all of this holds after the last fault.
  heal:
    # All nodes have the same head again within this time.
    within: 60s
    # ${transactions}
`
}
