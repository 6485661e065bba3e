// Maps the runner's phases to those of a ChaosExperiment's status.
import type { PhaseName } from '../../api/run.ts'
import type { ExperimentPhase } from '../../api/status.ts'

export const experimentPhaseOf = {
  preflight: 'SteadyState',
  'steady-state': 'SteadyState',
  inject: 'Injecting',
  heal: 'Healing',
  observe: 'Healing',
  done: 'Healing',
} as const satisfies Readonly<Record<PhaseName, ExperimentPhase>>
