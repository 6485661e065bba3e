// Derives from a Testnet what its chain promises, such as its kind of finality, and how a run learns its
// block interval.

import { apiSettingsOf } from '../../api/client/client-api.ts'
import type { ExecSettings } from '../../api/client/exec.ts'
import { hasListedNodes } from '../../api/testnet/attached.ts'
import { RETAINED_BLOCKS } from '../../api/testnet/calendar.ts'
import { defaultPromises } from '../../api/testnet/default-promises.ts'
import type { ChainPromises } from '../../api/testnet/promises.ts'
import { type ClientSettings, clientNameOf, presetAlone } from '../../api/testnet/protocols.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import { protocolOf, type Testnet } from '../../api/testnet/testnet.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { clients } from '../../clients/families/presets.ts'
import { describeApi } from '../../clients/families/specs.ts'

/** A checkpoint becomes final two epochs after its slot, and stays the newest final one for a third. */
const FINALITY_EPOCHS = 3

/**
 * Returns what the chain promises: the defaults of its protocol, what the settings of its clients imply, and what its
 * file says.
 */
export function chainPromises({ spec }: Pick<Testnet, 'spec'>): ChainPromises {
  const settings = spec.groups
    .filter(group => isProducer(group) || group.nodes)
    .map(({ client }) => client ?? presetAlone)
  const implied = (own: ClientSettings): Partial<ChainPromises> | undefined => {
    const name = clientNameOf(spec.chain, own)
    return name === undefined || name === 'exec' ? undefined : clients[name].promises?.(own, spec.chain)
  }
  const promises: ChainPromises = Object.assign(
    {},
    defaultPromises(spec),
    ...settings.map(({ exec }) => impliedBy(exec)),
    ...settings.map(implied),
    spec.groups.some(({ client }) => client?.exec?.validators) && { validators: 'changing' },
    // A snap sync of geth downloads all blocks too.
    !spec.chain.execution && spec.groups.some(mayLackOldBlocks) && { prunes: true },
    spec.chain.calendar?.[RETAINED_BLOCKS] && { prunes: true },
    // Somebody else has configured these nodes, so they may prune, and Trellis does not know which of them mine.
    hasListedNodes(spec) && { prunes: true, ...(defaultPromises(spec).blocks === 'lottery' && { blocks: 'unknown' }) },
    spec.chain.promises,
  )
  if (promises.blocks !== 'duties' || promises.finality !== 'checkpoints') return promises
  return { finalityDistance: FINALITY_EPOCHS * spec.chain.finality.checkpointInterval, ...promises }
}

/** The settings of Bitcoin Core and btcd, of CometBFT, and of the Cosmos SDK, with which a node lacks old blocks. */
const PRUNING = [
  /\bprune[ =]+[1-9]/,
  /statesync[._]enable\b(?![ =]+false)/i,
  /\[statesync\][^[]*^\s*enable *= *true/m,
  /retain[-_]blocks[ =]+[1-9]/i,
]

/** Whether the group starts from a snapshot or deletes blocks, as far as its settings show. */
function mayLackOldBlocks({ sync, client }: Testnet['spec']['groups'][number]): boolean {
  const settings = client ? asText([client.exec?.command, client.args, client.env, client.files]) : ''
  return sync === 'snapshot' || PRUNING.some(pattern => pattern.test(settings))
}

/** Writes lists as words, and objects as `key.key=value`. */
function asText(value: unknown, path?: string): string {
  if (Array.isArray(value)) return value.map(item => asText(item, path)).join(' ')
  if (typeof value !== 'object' || value === null) return path ? `${path}=${value}` : `${value ?? ''}`
  return Object.entries(value)
    .map(([key, inner]) => asText(inner, path ? `${path}.${key}` : key))
    .join('\n')
}

/**
 * Returns the promises that follow from `produce`, and those that the standard API weakens because not every client of
 * that API keeps them.
 */
function impliedBy({ api, produce }: ExecSettings = {}): Partial<ChainPromises> {
  const { standard, startingBlocks } = apiSettingsOf(api)
  const isMarked = startingBlocks && /\{mark\}|\$mark\b/.test(JSON.stringify(produce ?? ''))
  return {
    ...(produce && { blocks: 'lottery' }),
    ...describeApi(standard).weakens?.(Boolean(isMarked)),
  }
}

/**
 * Returns where a run gets the block interval of the user's own client from. With `measurement` the run measures it.
 * With `file` the Testnet states it, and the run compares that with what it sees. Returns undefined if the run
 * does neither.
 */
export function blockIntervalSource({ spec }: Pick<Testnet, 'spec'>): TestnetFacts['blockIntervalFrom'] {
  const { blocks, emptyBlocks } = chainPromises({ spec })
  const isTriggered = spec.groups.some(({ client }) => client?.exec?.produce)
  // The sidecar of a beacon node compares the interval with the slots that its client names.
  if (protocolOf(spec) !== 'exec' || isTriggered || !emptyBlocks || blocks === 'duties') return undefined
  if (spec.chain.blockInterval === undefined) return 'measurement'
  // Until all validators have joined, a sound chain may be slower than its file says.
  return spec.groups.some(group => isProducer(group) && group.joins) ? undefined : 'file'
}
