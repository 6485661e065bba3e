// The phases of a run as people read them.
import type { RunProgress } from '../../chaos/progress/progress.ts'

export const phases: Readonly<Record<RunProgress['phase'], string>> = {
  preflight: 'checking',
  'steady-state': 'steady state',
  inject: 'fault',
  heal: 'healing',
  observe: 'observing',
  done: 'done',
}
