// Watches a new testnet up to its first blocks and its first transaction, so that `trellis check` can report a mistake
// early. A run would report it only at its end. For the same reason, the nodes are also queried while the run waits for
// its steady state.

import type { NodeStatus } from '../../api/observing/observation.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { MAX_RECENT } from '../../chaos/journal/record.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { askNode, type PollTarget } from '../../chaos/target/node-watcher.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { cannotRun, requiredNodes, type TestnetRecord } from '../../local/state/record.ts'
import { readinessOf } from '../../runtime/readiness.ts'
import type { StepListener } from '../driver.ts'
import type { ClientFixes } from './client-fixes.ts'
import type { CheckRow } from './row.ts'
import { earlyMistake, fittingFixes, nodeMistake, reorgMistake } from './testnet-rows.ts'
import { WalletTrial } from './wallet-trial.ts'

const POLL_MS = 500
const ANSWER_MS = 2_000
/**
 * The user is told about a node that has no peers after this time. It is only a hint, because some clients dial later.
 */
const NO_PEERS_HINT_MS = 4_000

export interface FirstBlocksParts {
  /** Returns the present state of the nodes. */
  readonly record: () => TestnetRecord
  readonly questions: NodeQuestions
  readonly facts: TestnetFacts
  readonly clients: ClientFixes
  /** Returns the node's wallet if the node sends through `exec.submit`. Other wallets are tested later, by the run. */
  readonly mappedWallet: (node: string) => Wallet | undefined
  readonly withinMs: number
}

/** Queries the nodes that run from the start, and shows the first problem that each of them reports. */
export class NodeQuestions {
  readonly targets: readonly PollTarget[]
  readonly #testnet: string
  readonly #facts: TestnetFacts
  readonly #clients: ClientFixes
  readonly #progress: StepListener
  /** Holds the nodes whose problem has been printed. */
  readonly #shown = new Set<string>()

  constructor({ name, nodes }: TestnetRecord, facts: TestnetFacts, clients: ClientFixes, progress: StepListener) {
    this.targets = nodes
      .filter(({ name, joins }) => !joins && facts.nodes.some(node => node.name === name))
      .map(({ name, address }) => ({ name, host: address.host, port: address.http }))
    this.#testnet = name
    this.#facts = facts
    this.#clients = clients
    this.#progress = progress
  }

  /**
   * Returns the statuses of the nodes that answer. If the answers prove a mistake in the file, it also returns that.
   */
  async ask(): Promise<{ readonly statuses: NodeStatus[]; readonly mistake: CheckRow | undefined }> {
    const options = { testnet: this.#testnet, maxRecent: MAX_RECENT, withinMs: ANSWER_MS }
    const answers = await Promise.all(this.targets.map(async to => ({ ...to, ...(await askNode(to, options)) })))
    const statuses = answers.flatMap(({ status }) => status ?? [])
    for (const { name, host, port, status, isMistake, error } of answers) {
      if (isMistake) return { statuses, mistake: nodeMistake(`${name}: ${error}`, this.#clients) }
      if (status?.problem === undefined) continue
      // The sidecar knows whether the problem may still pass.
      const readiness = await readinessOf(host, port)
      if (readiness?.state === 'unable')
        return { statuses, mistake: nodeMistake(`${name}: ${readiness.reason}`, this.#clients) }
      if (!this.#shown.has(name)) this.#progress.line(`${name} reports a problem: ${status.problem}`)
      this.#shown.add(name)
    }
    return { statuses, mistake: reorgMistake(statuses, this.#facts) }
  }

  /** Polls until it finds a mistake, and returns it. Returns undefined if the signal aborts first. */
  async untilMistake(signal: AbortSignal): Promise<CheckRow | undefined> {
    for (; !signal.aborted; await pause(2 * POLL_MS, signal)) {
      const { mistake } = await this.ask()
      if (mistake && !signal.aborted) return mistake
    }
    return undefined
  }
}

/**
 * Watches the first blocks, and returns the first mistake. Returns undefined if there is none, if only the run can
 * tell, or if the signal aborts.
 */
export async function watchFirstBlocks(
  { record, questions, facts, clients, mappedWallet, withinMs }: FirstBlocksParts,
  progress: StepListener,
  signal: AbortSignal,
): Promise<CheckRow | undefined> {
  const { targets } = questions
  const sender =
    targets.find(({ name }) => facts.nodes.some(node => node.name === name && node.weight > 0)) ??
    required(targets[0], 'the first node')
  const wallet = mappedWallet(sender.name)
  const probe =
    wallet && new WalletTrial(wallet, reason => progress.line(`${sender.name} refuses a transaction: ${reason}`))
  const began = Date.now()
  let isNoPeersHintShown = false
  for (; !signal.aborted; await pause(POLL_MS, signal)) {
    const unable = requiredNodes(record()).find(cannotRun)
    if (unable) return nodeMistake(`${unable.name}: ${unable.reason}`, clients)
    const { statuses, mistake: wrong } = await questions.ask()
    if (wrong) return wrong
    const senderStatus = statuses.find(({ name }) => name === sender.name)
    if (senderStatus && (senderStatus.head.height > 0 || !facts.emptyBlocks)) await probe?.step(senderStatus.recent)
    const elapsedMs = Date.now() - began
    const transaction = probe?.state
    const mistake = earlyMistake({ statuses, transaction, elapsedMs, withinMs }, facts, clients)
    if (mistake || elapsedMs >= withinMs) return mistake
    const withoutPeers = statuses.find(
      ({ peers }) => targets.length > 1 && peers?.inbound === 0 && peers.outbound === 0,
    )
    if (withoutPeers && elapsedMs >= NO_PEERS_HINT_MS && !isNoPeersHintShown) {
      progress.line(`${withoutPeers.name} has no peer yet; ${fittingFixes(facts, clients).agreement}`)
      isNoPeersHintShown = true
    }
    const hasBlocks = statuses.length === targets.length && statuses.every(({ recent }) => recent.length >= 2)
    const isSent = probe?.isDone ?? true
    if (isSent && (hasBlocks || !facts.emptyBlocks)) return undefined
    progress.update(isSent || !transaction ? 'waiting for the first blocks' : 'waiting for a block with a transaction')
  }
  return undefined
}
