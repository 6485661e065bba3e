// Follows a new testnet up to its first blocks and its first transaction. A run would show a mistake in these only at its end.
// The same holds for what the nodes report while the run waits for its steady state.

import { hashKey } from '../../api/hash.ts'
import type { NodeStatus } from '../../api/observation.ts'
import { MAX_RECENT } from '../../chaos/journal/record.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { NodeClient, NodeRefused } from '../../chaos/target/node-client.ts'
import { askNode, type PollTarget } from '../../chaos/target/node-watcher.ts'
import type { CanarySource } from '../../chaos/target/target.ts'
import { pause } from '../../foundation/pause.ts'
import { cannotRun, type TestnetRecord } from '../../local/record.ts'
import { readinessOf } from '../../runtime/readiness.ts'
import type { StepListener } from '../driver.ts'
import type { CheckRow } from './row.ts'
import { earlyMistake, type FirstTransaction, fittingFixes, nodeMistake, reorgMistake } from './testnet-rows.ts'

const POLL_MS = 500
const ANSWER_MS = 2_000
/** Nodes that are still without peers after this time are pointed out. Some clients dial later, so it decides nothing. */
const LONELY_MS = 4_000
/** The HTTP status of a sidecar that cannot create a transaction for its client. */
const NOT_IMPLEMENTED = 501
/** That of a sidecar whose client does not fit the request in the file. */
const BAD_ANSWER = 502

export interface FirstBlocksParts {
  /** Returns the present state of the nodes. */
  readonly record: () => TestnetRecord
  readonly questions: NodeQuestions
  readonly facts: TestnetFacts
  readonly canaries: CanarySource | undefined
  readonly withinMs: number
}

/** Asks the nodes that are there from the start, and shows the first problem that each reports. */
export class NodeQuestions {
  readonly targets: readonly PollTarget[]
  readonly #testnet: string
  readonly #facts: TestnetFacts
  readonly #progress: StepListener
  readonly #shown = new Set<string>()

  constructor({ name, nodes }: TestnetRecord, facts: TestnetFacts, progress: StepListener) {
    this.targets = nodes
      .filter(({ name, joins }) => !joins && facts.nodes.some(node => node.name === name))
      .map(({ name, address }) => ({ name, host: address.host, port: address.http }))
    this.#testnet = name
    this.#facts = facts
    this.#progress = progress
  }

  /** Returns the statuses of the nodes that answer, and a mistake that they make certain. */
  async ask(): Promise<{ readonly statuses: NodeStatus[]; readonly mistake: CheckRow | undefined }> {
    const options = { testnet: this.#testnet, maxRecent: MAX_RECENT, withinMs: ANSWER_MS }
    const answers = await Promise.all(this.targets.map(async to => ({ ...to, ...(await askNode(to, options)) })))
    const statuses = answers.flatMap(({ status }) => status ?? [])
    for (const { name, host, port, status, isMistake, error } of answers) {
      if (isMistake) return { statuses, mistake: nodeMistake(`${name}: ${error}`) }
      if (status?.problem === undefined) continue
      // The sidecar knows whether the problem may still pass.
      const readiness = await readinessOf(host, port)
      if (readiness?.state === 'unable') return { statuses, mistake: nodeMistake(`${name}: ${readiness.reason}`) }
      if (!this.#shown.has(name)) this.#progress.line(`${name} reports a problem: ${status.problem}`)
      this.#shown.add(name)
    }
    return { statuses, mistake: reorgMistake(statuses, this.#facts) }
  }

  /** Returns the first mistake, or undefined when the signal aborts before it. */
  async untilMistake(signal: AbortSignal): Promise<CheckRow | undefined> {
    for (; !signal.aborted; await pause(2 * POLL_MS, signal)) {
      const { mistake } = await this.ask()
      if (mistake && !signal.aborted) return mistake
    }
    return undefined
  }
}

/** Returns the first mistake. Returns undefined when there is none, when only the run can tell, and when the signal aborts. */
export async function watchFirstBlocks(
  { record, questions, facts, canaries, withinMs }: FirstBlocksParts,
  progress: StepListener,
  signal: AbortSignal,
): Promise<CheckRow | undefined> {
  const { targets } = questions
  const sender =
    targets.find(({ name }) => facts.nodes.some(node => node.name === name && node.weight > 0)) ?? targets[0]!
  const client = new NodeClient({ name: sender.name, statusUrl: `http://${sender.host}:${sender.port}`, adminUrl: '' })
  // Transactions with a nonce are those of Trellis' own chain, which has no adapter.
  const probe = canaries?.addresses.at(-1) === null ? new TransactionProbe(client, canaries, progress) : undefined
  const began = Date.now()
  let isLonelinessShown = false
  for (; !signal.aborted; await pause(POLL_MS, signal)) {
    const unable = record().nodes.find(cannotRun)
    if (unable) return nodeMistake(`${unable.name}: ${unable.reason}`)
    const { statuses, mistake: wrong } = await questions.ask()
    if (wrong) return wrong
    const own = statuses.find(({ name }) => name === sender.name)
    if (own && (own.head.height > 0 || !facts.emptyBlocks)) await probe?.step(own, signal)
    const [elapsedMs, transaction] = [Date.now() - began, probe?.state]
    const mistake = earlyMistake({ statuses, transaction, elapsedMs, withinMs }, facts)
    if (mistake || elapsedMs >= withinMs) return mistake
    const lonely = statuses.find(({ peers }) => targets.length > 1 && peers?.inbound === 0 && peers.outbound === 0)
    if (lonely && elapsedMs >= LONELY_MS && !isLonelinessShown) {
      progress.line(`${lonely.name} has no peer yet; ${fittingFixes(facts).agreement}`)
      isLonelinessShown = true
    }
    const hasBlocks = statuses.length === targets.length && statuses.every(({ recent }) => recent.length >= 2)
    const isSent = probe?.isDone ?? true
    if (isSent && (hasBlocks || !facts.emptyBlocks)) return undefined
    progress.update(isSent || !transaction ? 'waiting for the first blocks' : 'waiting for a block with a transaction')
  }
  return undefined
}

/** Sends one transaction to a node until it takes it, and then looks for its id in each new block. */
class TransactionProbe {
  readonly #client: NodeClient
  readonly #source: CanarySource
  readonly #progress: StepListener
  /** The blocks that were read, or were there before the transaction. A run has a time limit, and so this has a bound. */
  readonly #seen = new Set<string>()
  #since = 0
  #id: string | undefined
  #refusal: FirstTransaction['refusal']
  #blocks = 0
  isDone = false

  constructor(client: NodeClient, source: CanarySource, progress: StepListener) {
    this.#client = client
    this.#source = source
    this.#progress = progress
  }

  /** Undefined before the first attempt, and once there is nothing to wait for. */
  get state(): FirstTransaction | undefined {
    if (this.isDone || this.#since === 0) return undefined
    return { id: this.#id, refusal: this.#refusal, blocks: this.#blocks, forMs: Date.now() - this.#since }
  }

  async step({ recent }: NodeStatus, signal: AbortSignal): Promise<void> {
    if (this.isDone) return
    const fresh = recent.filter(({ hash }) => !this.#seen.has(hash))
    const id = this.#id
    if (id === undefined) {
      for (const { hash } of fresh) this.#seen.add(hash)
      return await this.#send(signal)
    }
    for (const { hash, height } of fresh) {
      const block = await this.#client.block(height, { signal }).catch(() => undefined)
      if (block?.hash !== hash) continue
      this.#seen.add(hash)
      this.#blocks++
      this.isDone ||= block.transactions.some(other => hashKey(other) === hashKey(id))
    }
  }

  async #send(signal: AbortSignal): Promise<void> {
    this.#since ||= Date.now()
    try {
      // The run takes the accounts from the first on.
      const bytes = await this.#source.sign(this.#source.addresses.length - 1, 0)
      this.#id = await this.#client.submit(bytes, { signal })
      this.#since = Date.now()
    } catch (error) {
      // Without an answer the node may have taken it, and would refuse it the next time. The run then decides.
      if (!(error instanceof NodeRefused) || error.status === NOT_IMPLEMENTED) this.isDone = true
      else {
        if (this.#refusal === undefined)
          this.#progress.line(`${this.#client.name} refuses a transaction: ${error.message}`)
        this.#refusal = { text: error.message, isMistake: error.status === BAD_ANSWER }
      }
    }
  }
}
