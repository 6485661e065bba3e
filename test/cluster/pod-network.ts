// Enters the network namespace of a pod from the machine, to read its rules and queueing disciplines even when its
// containers have died. This works only in a cluster that the tests started themselves.
import type { ClusterPlan } from './cluster-plan.ts'
import { processesIn } from './pod-processes.ts'

/** Returns the prefix that runs a program of the machine in the pod's network, or undefined if the pod is gone. */
export async function insidePod(plan: ClusterPlan, uid: string): Promise<string[] | undefined> {
  const [holder] = await processesIn(plan, uid)
  return holder && ['nsenter', `--target=${holder.pid}`, '--net', '--']
}
