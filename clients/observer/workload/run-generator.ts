// Keeps the transaction generator of the present run across the restarts of the node's client.
import type { GeneratorPreparation, TransactionGenerator } from '../../../api/workload/generator.ts'
import type { ChainApi } from '../chain-api.ts'
import { onWalletConnections } from '../json-request.ts'

interface HeldGenerator {
  readonly run: string
  readonly generator: TransactionGenerator
  /** This is the answer of `prepare` with which the generator became ready. */
  ready?: GeneratorPreparation
}

/**
 * Returns `Wallet.generator`. Only `prepare` makes a generator, which replaces that of an earlier run. Once the
 * generator is ready, `prepare` has no further effect. Each call waits for the previous one, because the runner may
 * have given up on a call that still runs.
 */
export function runGenerators(load: () => ChainApi['generator']): (run: string) => TransactionGenerator {
  let held: HeldGenerator | undefined
  const inTurn = newQueue()
  // A node with a full mempool is slow to answer, and the filler must not wait for the queries of drafts.
  const inTurnOfFiller = newQueue()

  function readyFor(run: string): TransactionGenerator {
    if (held?.run !== run || !held.ready) throw new Error('the generator of this run is not prepared')
    return held.generator
  }

  return run => ({
    prepare: request =>
      inTurn(async () => {
        const create = load()
        if (!create) return { state: 'unable', reason: 'Trellis has no generator for the API of this node' }
        if (held?.run !== run) held = { run, generator: await create() }
        if (held.ready) return held.ready
        const step = await held.generator.prepare(request)
        if (step.state === 'ready') held.ready = { state: 'ready', types: step.types }
        return step
      }),
    propose: request => inTurn(() => readyFor(run).propose(request)),
    carryOut: drafts => inTurn(() => readyFor(run).carryOut(drafts)),
    outcomes: request => inTurn(() => readyFor(run).outcomes(request)),
    fill: request => inTurnOfFiller(() => readyFor(run).fill(request)),
  })
}

/** Returns a function that does each piece of work after the one before. */
function newQueue(): <T>(work: () => Promise<T>) => Promise<T> {
  let latestCall: Promise<unknown> = Promise.resolve()
  return work => {
    const call = latestCall.then(() => onWalletConnections(work))
    latestCall = call.catch(() => {})
    return call
  }
}
