// The network of a pod as the machine sees it: rules and schedulers, whether a process of the pod lives or not. For
// clusters that the harness made.
import type { ClusterPlan } from './cluster-plan.ts'
import { processesIn } from './pod-processes.ts'

/** Command prefix of what is to run in it, on the machine's files; undefined when there is no pod any more. */
export async function insidePod(plan: ClusterPlan, uid: string): Promise<string[] | undefined> {
  const [holder] = await processesIn(plan, uid)
  return holder && ['nsenter', `--target=${holder.pid}`, '--net', '--']
}
