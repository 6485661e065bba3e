// Adds limits to an experiment after its run, for which the simulator knows whether they were kept.
import type { Simulation } from './simulation.ts'

/** Time before the end of a cut in which some nodes may have lifted it already, milliseconds. */
const SETTLE_MS = 1_500
/** A block made so soon after the beginning of a cut may have been made before it. */
const CLOSE_MS = 300

export function drawLimits(simulation: Simulation): void {
  const { chance } = simulation
  chance.pick([reorgDepth, finality, transactions])(simulation)
}

function breaks(simulation: Simulation, isBroken: boolean, why: string): void {
  if (isBroken) simulation.findings.push({ says: 'broken', certainty: 'plain', why })
}

function reorgDepth(simulation: Simulation): void {
  const { record, network, chance } = simulation
  const injecting = simulation.enteredAt('inject')
  const deepest = Math.max(0, ...network.reorgs.filter(({ at }) => at >= injecting).map(({ depth }) => depth))
  const isBroken = deepest >= 6 && chance.is(0.6)
  const maxReorgDepth = isBroken ? Math.floor(deepest / 2) : deepest + 3
  record.experiment = { ...record.experiment, heal: { ...record.experiment.heal, maxReorgDepth } }
  breaks(simulation, isBroken, `${deepest} blocks reorganised, ${maxReorgDepth} allowed`)
}

/** Adds a limit on finality during the only fault that was kept, or its opposite. */
function finality(simulation: Simulation): void {
  const { record, network, chance } = simulation
  const [window] = record.windows
  if (window?.injectedAt == null || window.liftedAt === null) return
  const [from, to] = [window.injectedAt, window.liftedAt]
  const during = network.finalizations.filter(({ at }) => at > from && at < to)
  // For a block made before the cut it is unclear whether it was finalized during the cut or only reported then.
  const isSure = during.some(({ block, at }) => block.madeAt > from + CLOSE_MS && at < to - SETTLE_MS)
  if (during.length > 0 && !isSure) return
  const isTrue = chance.is(0.5)
  const asked = isSure === isTrue ? 'advances' : 'stalls'
  record.experiment = { ...record.experiment, during: { finality: asked } }
  breaks(simulation, !isTrue, `finality should have been "${asked}", but ${isSure ? 'advanced' : 'stalled'}`)
}

/** Adds canary transactions, some of which may be lost. */
function transactions(simulation: Simulation): void {
  const { record, network, chance } = simulation
  const head = network.nodes[0]!.ledger.head
  const isBroken = chance.is(0.5)
  record.canaryAccounts = 64
  record.experiment = { ...record.experiment, heal: { ...record.experiment.heal, lostTransactions: 0 } }
  const submittedAt = record.windows[0]?.injectedAt ?? record.phases[0]!.at
  for (let index = 0; index < 8; index++) {
    const isLost = isBroken && index === 3
    record.canaries.push({
      index,
      id: `${index}`.repeat(64),
      node: chance.pick(network.nodes).name,
      side: index % 2,
      submittedAt,
      duringFault: 'pool',
      fate: isLost ? 'lost' : 'included',
      blocks: isLost ? [] : [{ hash: head.hash, height: head.height }],
    })
  }
  breaks(simulation, isBroken, 'a transaction was lost')
}
