// Finds and aborts the experiments that run on this machine. A running experiment holds a *claim* on its testnet, which
// names the experiment and its process.
import { LEASE_MS } from '../../chaos/model/run-length.ts'
import { abortExperiment, claimed, type ExperimentClaim } from '../../local/state/experiment-claim.ts'
import { chooseTestnet, type LocalTestnet, listTestnets } from '../../local/state/testnets.ts'
import { InterruptedError, UsageError } from '../errors.ts'

/**
 * An abort may take this long, because a fault on a node that does not answer is lifted only when its lease expires.
 */
const ABORT_TIMEOUT_MS = 30_000

/** Returns the testnets of this machine on which an experiment runs. */
export const busyTestnets = (root: string): (LocalTestnet & { readonly claim: ExperimentClaim })[] =>
  listTestnets(root).flatMap(testnet => {
    const claim = claimed(testnet.folder)
    return claim ? [{ ...testnet, claim }] : []
  })

/** Aborts the experiment that has the name, or runs on the testnet of that name. @throws UsageError, LocalError */
export async function abortHere(
  root: string,
  name: string | undefined,
  stop = new AbortController().signal,
): Promise<{ name: string; testnet: string }> {
  const [byExperiment] = busyTestnets(root).filter(({ claim }) => claim.experiment === name)
  const isTestnet = listTestnets(root).some(testnet => testnet.name === name)
  const { name: testnet, folder } = (!isTestnet && byExperiment) || chooseTestnet(root, name)
  const claim = claimed(folder)
  if (claim === undefined)
    throw new UsageError(`no experiment runs on testnet ${testnet}`, 'start one with `trellis chaos run FILE`')
  const timeout = AbortSignal.timeout(ABORT_TIMEOUT_MS)
  if (await abortExperiment(folder, claim, AbortSignal.any([stop, timeout]))) return { name: claim.experiment, testnet }
  if (!timeout.aborted)
    throw new InterruptedError(`${claim.experiment} is being aborted`, 'that continues without this command')
  throw new UsageError(
    `${claim.experiment} (process ${claim.pid}) still runs ${ABORT_TIMEOUT_MS / 1_000} s after the request to end`,
    `end the process with \`kill -9 ${claim.pid}\`; its faults then end by themselves within ${LEASE_MS / 1_000} s, a CPU limit within a minute`,
  )
}
