import { apiSettingsOf } from '../api/client-api.ts'
import { defaultPromises } from '../api/default-promises.ts'
import type { ExecSettings } from '../api/exec.ts'
import type { ChainPromises } from '../api/promises.ts'
import { type ClientSettings, clientNameOf, presetAlone } from '../api/protocols.ts'
import { isProducer } from '../api/roles.ts'
import { protocolOf, type Testnet } from '../api/testnet.ts'
import type { TestnetFacts } from '../chaos/record.ts'
import { clients } from '../clients/presets/index.ts'

/** A checkpoint becomes final two epochs after its slot, and stays the newest final one for a third. */
const FINALITY_EPOCHS = 3

/** Returns what the chain promises: the defaults of its protocol, what the settings of its clients imply, and what its file says. */
export function chainPromises({ spec }: Pick<Testnet, 'spec'>): ChainPromises {
  const protocol = protocolOf(spec)
  const settings = spec.groups.filter(isProducer).map(({ client }) => client ?? presetAlone)
  const implied = (own: ClientSettings): Partial<ChainPromises> | undefined => {
    const name = clientNameOf(spec.chain, own)
    return protocol === 'trellis' || name === undefined || name === 'exec' ? undefined : clients[name].promises?.(own)
  }
  const promises: ChainPromises = Object.assign(
    {},
    defaultPromises(spec),
    ...settings.map(({ exec }) => impliedBy(exec)),
    ...settings.map(implied),
    spec.chain.promises,
  )
  if (promises.blocks !== 'duties' || promises.finality !== 'checkpoints') return promises
  return { finalityDistance: FINALITY_EPOCHS * spec.chain.finality.checkpointInterval, ...promises }
}

/** Returns what follows from `produce`, and what `api: bitcoin` cannot assume of a client that is not btcd. */
function impliedBy({ api, produce }: ExecSettings = {}): Partial<ChainPromises> {
  const { standard, startingBlocks } = apiSettingsOf(api)
  const isMarked = startingBlocks && /\{mark\}|\$mark\b/.test(JSON.stringify(produce ?? ''))
  return {
    ...(produce && { blocks: 'lottery' }),
    ...(standard === 'bitcoin' && { survivesCrash: 'nothing', ...(!isMarked && { blockTimes: 'other' }) }),
  }
}

/** Returns how a run knows the block interval of clients that make their own blocks; undefined where it neither measures nor compares it. */
export function blockIntervalSource({ spec }: Pick<Testnet, 'spec'>): TestnetFacts['blockIntervalFrom'] {
  const { blocks, emptyBlocks } = chainPromises({ spec })
  const isTriggered = spec.groups.some(({ client }) => client?.exec?.produce)
  // The sidecar of a beacon node compares the interval with the slots that its client names.
  if (protocolOf(spec) !== 'exec' || isTriggered || !emptyBlocks || blocks === 'duties') return undefined
  if (spec.chain.blockInterval === undefined) return 'measurement'
  // Until all validators have joined, a sound chain may be slower than its file says.
  return spec.groups.some(group => isProducer(group) && group.joins) ? undefined : 'file'
}
