// Keeps the generator of the present run, across the restarts of the node's client.
import type { GeneratorPreparation, TransactionGenerator } from '../../api/generator.ts'
import type { ChainApi } from './chain-api.ts'
import { onWalletConnections } from './json-request.ts'

interface HeldGenerator {
  readonly run: string
  readonly generator: TransactionGenerator
  /** What it said when it became ready. */
  ready?: GeneratorPreparation
}

/**
 * Returns `Wallet.generator`. Only `prepare` makes a generator, which replaces that of an earlier run, and it has no
 * further effect once that is ready. A call waits for the one before, on which the runner may have given up.
 */
export function runGenerators(load: () => ChainApi['generator']): (run: string) => TransactionGenerator {
  let held: HeldGenerator | undefined
  let latestCall: Promise<unknown> = Promise.resolve()

  function inTurn<T>(work: () => Promise<T>): Promise<T> {
    const call = latestCall.then(() => onWalletConnections(work))
    latestCall = call.catch(() => {})
    return call
  }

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
  })
}
