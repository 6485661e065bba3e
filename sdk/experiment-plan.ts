// The testnet of an experiment, and what each of its runs will do to it, computed before the first begins.

import { isOfTestnet } from '../api/experiment-matrix.ts'
import type { ParsedDocument } from '../api/parse.ts'
import { builtInLoad, runsClients, type Testnet } from '../api/testnet.ts'
import { byteCount, milliseconds } from '../api/units.ts'
import { checkAgainst } from '../chaos/check.ts'
import { checkShared, type MatrixRun, testnetOfRun, violationsInRuns } from '../chaos/experiment/document.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import { abilityFor } from '../chaos/faults/table.ts'
import { type ExperimentPlan, planExperiment, type TestnetOutlook } from '../chaos/plan.ts'
import { unsupportedHere } from '../local/program.ts'
import { rootOfStateFolders } from '../local/state-folder.ts'
import { chooseTestnet, type LocalTestnet } from '../local/testnets.ts'
import { expand, placements } from '../testnet/expand.ts'
import { testnetFacts } from '../testnet/facts.ts'
import { experimentOn } from '../testnet/heal-time.ts'
import { readTestnet, refuse } from './documents.ts'
import { UsageError } from './errors.ts'

/** A transaction beside its payload: sender, recipient, amount, nonce and signature. */
const TRANSACTION_BYTES = 180

/** A running testnet, or a file from which one is started for the experiment. */
export type ExperimentSite = { readonly testnet: Testnet } & (
  | { readonly local: LocalTestnet }
  | { readonly file: string; readonly isSimulated?: true }
)
/** A testnet in a cluster. */
export interface ClusterSite {
  readonly testnet: Testnet
  /** Milliseconds since the epoch; undefined without a ttl. */
  readonly endsAt: number | undefined
}

/** `on`: a file or a testnet on this machine; by default the one that the experiment names. @throws UsageError, LocalError */
export function experimentSiteOf(
  on: string | undefined,
  { spec }: ChaosExperiment,
  env: NodeJS.ProcessEnv,
): ExperimentSite {
  if (on !== undefined && isFile(on)) return { testnet: readTestnet(on, undefined), file: on }
  return localSiteOf(on ?? spec.testnet, env)
}

/** Returns the testnet of this machine that has the name. @throws UsageError, LocalError */
export function localSiteOf(name: string, env: NodeJS.ProcessEnv): { testnet: Testnet; local: LocalTestnet } {
  const local = chooseTestnet(rootOfStateFolders(env), name)
  // Written by `up` from a checked document.
  if (local.record) return { testnet: local.record.testnet as Testnet, local }
  throw new UsageError(`testnet ${local.name} does not run`, 'start it with `trellis up FILE`')
}

/** No name of a testnet has a dot or a slash. */
export const isFile = (on: string): boolean => on === '-' || /[./]/.test(on)

export interface PlannedRun extends MatrixRun {
  /** The same object for runs that share a testnet. */
  readonly testnet: Testnet
  readonly plan: ExperimentPlan
}

/** The runs of the experiment on that testnet, even if it names another. Throws InputError when one does not fit. */
export function planRuns(
  document: ParsedDocument<ChaosExperiment>,
  place: ExperimentSite | ClusterSite,
  now: number,
): PlannedRun[] {
  const { value } = document
  const experiment = { ...value, spec: { ...value.spec, testnet: place.testnet.metadata.name } }
  if (!('file' in place)) refuse(document, checkShared(experiment))
  const planned: PlannedRun[] = []
  // How long the faults of earlier runs on the same testnet last: its ttl is at least that much shorter.
  let spentMs = 0
  const violations = violationsInRuns(experiment, run => {
    const varied = testnetOfRun(place.testnet, run)
    if ('violations' in varied) return varied.violations
    const testnet = varied.value
    const facts = testnetFacts(expand(testnet), () => '', now)
    const violations = checkAgainst(run.experiment, facts.name, placements(testnet))
    if (violations.length > 0) return violations
    const around = surroundingsOf(
      testnet,
      endOf(place, testnet, now),
      now + (run.assignments.some(isOfTestnet) ? 0 : spentMs),
    )
    const experiment = experimentOn(run.experiment, testnet)
    const runsHere = !('isSimulated' in place || 'endsAt' in place)
    const mayLack = runsHere && experiment.faults.some(({ action }) => abilityFor(action))
    const unsupported = mayLack ? unsupportedHere(runsClients(testnet.spec)) : {}
    const plan = planExperiment(experiment, facts, { ...around, unsupported })
    spentMs += Math.max(0, ...plan.faults.map(({ toMs }) => toMs ?? 0))
    planned.push({ ...run, testnet, plan })
    return []
  })
  refuse(document, violations)
  return planned
}

/** When its ttl is over, milliseconds since the epoch; undefined when it has none. */
function endOf(place: ExperimentSite | ClusterSite, { spec: { ttl } }: Testnet, now: number): number | undefined {
  if ('local' in place) return place.local.record?.endsAt
  if ('endsAt' in place) return place.endsAt
  return ttl === undefined ? undefined : now + milliseconds(ttl)
}

export function surroundingsOf({ spec }: Testnet, endsAt: number | undefined, now: number): TestnetOutlook {
  const load = spec.load ?? builtInLoad
  const sends = spec.load !== undefined || spec.groups.some(({ role }) => role === 'load')
  return {
    loadBytes: sends ? load.rate * (byteCount(load.payload) + TRANSACTION_BYTES) : 0,
    hasCompactRelay: spec.network.stack === 'gossipsub' || spec.network.stack === 'websocket',
    ...(endsAt !== undefined && { endsInMs: endsAt - now }),
  }
}
