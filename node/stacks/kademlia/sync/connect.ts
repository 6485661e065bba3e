// Finds the missing blocks between a peer's block and the blocks that we have. It runs the SyncDAG algorithm
// (node/sync/dag/sync-dag.ts), which requests the block's ancestors until they reach known blocks. A *summary* is a
// block's signed header. Source: CasperLabs' specification, "Syncing the DAG".
import type { Hash } from '../../../chain/index.ts'
import type { StackEvents } from '../../../port/stack.ts'
import { MAX_TARGETS, SyncDag, type SyncDagEffect, type SyncDagFault } from '../../../sync/dag/sync-dag.ts'
import type { SyncOffence } from '../../../sync/offences.ts'
import type { PeerLink } from '../peer-links.ts'
import type { DagClient } from './dag-client.ts'
import type { Downloader } from './downloader.ts'
import type { FreshView } from './fresh-blocks.ts'
import type { HeaderSummary } from './summaries.ts'

/**
 * A request names this many scheduled blocks as known. Otherwise the peer would list them again for every new block.
 */
const MAX_KNOWN = 32

/** The offence for which a peer is reported when SyncDAG fails in this way. Other faults are not the peer's. */
const offences: Partial<Record<SyncDagFault, SyncOffence>> = {
  unreachable: 'sync-unlinked-headers',
  repeated: 'sync-unlinked-headers',
  'wrong-height': 'sync-unlinked-headers',
  'too-wide': 'sync-unlinked-headers',
  endless: 'sync-unlinked-headers',
  incomplete: 'sync-empty-answer',
}

export interface ConnectorInit {
  readonly client: DagClient
  readonly downloader: Downloader
  readonly stackView: FreshView
  /** Number of validators that may produce blocks. */
  readonly producerCount: number
  readonly events: Pick<StackEvents, 'onMisbehaviour'>
}

export class Connector {
  readonly #init: ConnectorInit

  constructor(init: ConnectorInit) {
    this.#init = init
  }

  /**
   * Finds the missing blocks up to the target, parents first. It finds none if the peer's answers do not lead to our
   * DAG.
   * @param firstAnswer Summaries that have already arrived, which save the first request.
   * @throws CallFailed
   */
  async connect(
    link: PeerLink,
    target: Hash,
    firstAnswer?: Iterable<HeaderSummary>,
  ): Promise<readonly HeaderSummary[]> {
    const { client, stackView, events } = this.#init
    const pass = this.#passTo(target)
    let answer = firstAnswer
    let effect: SyncDagEffect<HeaderSummary> | undefined = pass.start()
    while (effect?.kind === 'request') {
      const summaries = answer ?? client.ancestors(link, effect)
      answer = undefined
      effect = undefined
      for await (const summary of summaries) {
        effect = pass.step({ kind: 'summary', summary })
        if (effect !== undefined) break
      }
      effect ??= pass.step({ kind: 'end' })
    }
    if (effect?.kind === 'connected') {
      // The target's producer signed the hashes of its parents, and through them the whole branch.
      const top = effect.summaries.at(-1)
      if (top === undefined || (await stackView.isSigned(top.header))) return effect.summaries
      events.onMisbehaviour(link.contact.peer, 'sync-invalid-headers')
      return []
    }
    const offence = effect && offences[effect.fault]
    if (offence !== undefined) events.onMisbehaviour(link.contact.peer, offence)
    return []
  }

  /** Creates one run of SyncDAG, which searches backwards from the target. */
  #passTo(target: Hash): SyncDag<HeaderSummary> {
    const { stackView, downloader, producerCount } = this.#init
    const finalized = stackView.finalized()
    // The peer stops at the first known block that it meets. If its chain diverges from ours below the head, that is a
    // block of the locator.
    const known = [...stackView.locator(), finalized.hash, ...downloader.highest(MAX_KNOWN), ...stackView.tips()]
    return new SyncDag<HeaderSummary>({
      targets: [target],
      known: known.slice(0, MAX_TARGETS),
      has: hash => stackView.hasBlock(hash) || downloader.get(hash) !== undefined,
      heightOf: hash => downloader.get(hash)?.height ?? stackView.header(hash)?.message.height,
      width: producerCount,
      finalized: () => stackView.finalized().height,
    })
  }
}
