// Maps the runner's phases to those of a ChaosExperiment's status.

import type { ExperimentPhase } from '../../api/cluster/status.ts'
import type { PhaseName } from '../journal/record.ts'

export const experimentPhaseOf = {
  preflight: 'SteadyState',
  'steady-state': 'SteadyState',
  inject: 'Injecting',
  heal: 'Healing',
  observe: 'Healing',
  done: 'Healing',
} as const satisfies Readonly<Record<PhaseName, ExperimentPhase>>
