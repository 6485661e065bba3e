// How reports say what made the faults of a run, and in which time it ran.
import type { Verdict } from '../../api/verdict.ts'

export const fidelityLines: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'fidelity: kernel (faults on links act on real packets)',
  userspace: 'fidelity: userspace (the nodes or their sidecars held and delayed bytes, below encryption)',
  simulated: 'fidelity: simulated (the code of the nodes in virtual time)',
}

/** What follows the fidelity of a simulated run or a time lapse; empty for other runs. */
export const fidelityDetails = ({ simulation, timeLapse }: Pick<Verdict, 'simulation' | 'timeLapse'>): string =>
  simulation ? `; seed ${simulation.seed}, hash ${simulation.hash}` : timeLapse ? `; ${timeLapseText(timeLapse)}` : ''

export const timeLapseText = (factor: number): string => `time lapse of ${factor}: all times are those of the chain`
