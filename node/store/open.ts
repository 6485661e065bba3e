// Opens the store of a node and restores its chain. A damaged store is replaced by an empty one, which sync
// fills again.
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { type Chain, genesisBlock } from '../chain/index.ts'
import { restoreChain, restoreHeaders } from './restore.ts'
import { Store } from './store.ts'
import { StoreError } from './store-error.ts'
import { forgetPeersIfMoved, markDamaged, wipeIfAsked } from './wipe.ts'

export interface OpenOptions {
  readonly config: Pick<NodeConfig, 'dataDir' | 'genesis' | 'role' | 'keys'>
  readonly log: Log
  /** See `Store.open`. */
  readonly onFailure: (error: StoreError) => void
  /** Why the store failed when it was last open. */
  readonly lastFailure?: StoreError | undefined
}

/** Opens the store and restores its chain. @throws StoreError or GenesisError */
export async function openStoredChain(options: OpenOptions): Promise<{ store: Store; chain: Chain }> {
  const { config, log, lastFailure } = options
  try {
    if (lastFailure?.code === 'damaged') throw lastFailure
    return await open(options)
  } catch (error) {
    // The only validator may have the only copy of the chain, and would begin another one.
    const isSoleValidator = config.genesis.validators.length === 1 && config.keys.validator !== undefined
    if (!(error instanceof StoreError) || error.code !== 'damaged' || isSoleValidator) throw error
    log.warn('deleting its damaged chain, to sync it again', { error: error.message })
    await markDamaged(config.dataDir)
    return await open(options)
  }
}

async function open({ config, log, onFailure }: OpenOptions): Promise<{ store: Store; chain: Chain }> {
  const genesisHash = genesisBlock(config.genesis).record.hash
  if (await wipeIfAsked(config.dataDir, genesisHash)) log.info('starting without its chain, as requested')
  const store = await Store.open(config.dataDir, genesisHash, onFailure)
  try {
    await forgetPeersIfMoved(config.dataDir, store)
    return { store, chain: await (config.role === 'light' ? restoreHeaders : restoreChain)(config.genesis, store) }
  } catch (error) {
    await store.close()
    throw error
  }
}
