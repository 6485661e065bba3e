// Lets the runner execute the user's commands of a *bridge*, which transfers assets between two testnets. In a cluster,
// these commands run in a service pod of the bridge.

import { bridgeService } from '../../../api/testnet/bridge.ts'
import { remoteExec } from '../../../chaos/target/remote-exec.ts'
import type { Exec } from '../../../foundation/process/exec.ts'
import { required } from '../../../foundation/required.ts'
import { expand } from '../../../testnet/expand.ts'
import { withBridgeServices } from '../../../testnet/services.ts'
import { ports } from '../../build/names.ts'
import { inUrl } from '../pods/pod-addresses.ts'
import type { RunInput } from '../stored.ts'
import type { ChainInPods } from './run-variables.ts'

/**
 * Returns the expanded testnet with the pods of its bridges. The loss of such a pod interrupts the run, like that of
 * any other pod.
 */
export const withBridgePods = ({ testnet, expanded }: RunInput) =>
  testnet.spec.bridges ? expand({ ...testnet, spec: withBridgeServices(testnet.spec) }, expanded.genesis) : expanded

/** Returns the function that runs the commands of the named bridge in its pod. */
export function bridgeCommandsInPod(chains: readonly ChainInPods[], bridge: string): Exec {
  const indexIn = ({ testnet }: RunInput): number =>
    (testnet.spec.bridges ?? []).findIndex(({ name }) => name === bridge)
  const owner = chains.find(each => indexIn(each.input) >= 0)
  const { input, secrets, pods } = required(owner, 'the testnet of bridge', bridge)
  return async (words, request) => {
    const pod = pods.of(bridgeService(indexIn(input)))
    if (!pod) throw new Error('the bridge has no pod')
    const adminUrl = `http://${inUrl(pod.ip)}:${ports.admin}`
    return await remoteExec({ adminUrl, adminToken: secrets.adminToken })(words, request)
  }
}
