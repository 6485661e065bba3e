// Words the fidelity of a run, which is how its network faults were injected.
import type { Verdict } from '../../api/results/verdict.ts'

export const fidelityLines: Readonly<Record<Verdict['fidelity'], string>> = {
  kernel: 'Faults on links acted on real packets in the kernel (fidelity: kernel)',
  userspace: 'Faults on links held back or delayed data, and dropped no real packets (fidelity: userspace)',
  commands: 'Trellis did not start the nodes, and only your commands acted on them (fidelity: commands)',
  simulated: 'The code of the nodes ran in virtual time (fidelity: simulated)',
}

/**
 * Returns the seed and the hash of a simulated run, to append to its fidelity. For other runs it returns the
 * empty string.
 */
export const fidelityDetails = ({ simulation }: Pick<Verdict, 'simulation'>): string =>
  simulation ? `; seed ${simulation.seed}, hash ${simulation.hash}` : ''
