// Gives each phase of a run the label that users see.
import type { RunProgress } from '../../chaos/progress/progress.ts'

export const phaseLabels: Readonly<Record<RunProgress['phase'], string>> = {
  preflight: 'checking',
  'steady-state': 'steady state',
  inject: 'fault',
  heal: 'healing',
  observe: 'observing',
  done: 'done',
}
