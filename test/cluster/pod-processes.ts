// Finds the processes of a pod on the machine, so that a case can kill a container without telling Kubernetes, as a
// crash would. This works only in a cluster that the tests started themselves.
import { readdir, readFile } from 'node:fs/promises'
import { sendSignal } from '../../foundation/process/signals.ts'
import type { ClusterPlan } from './cluster-plan.ts'

/** Returns the pids of the pod's processes, except for the pause process that holds its namespaces. */
async function processesOf(plan: ClusterPlan, uid: string): Promise<number[]> {
  const found = await processesIn(plan, uid)
  return found.flatMap(({ pid, command }) => (command.startsWith('/pause') ? [] : [pid]))
}

/** Returns all processes of the pod. The pause process that holds its namespaces comes first. */
export async function processesIn({ cgroup }: ClusterPlan, uid: string): Promise<{ pid: number; command: string }[]> {
  const pids = (await readdir('/proc')).filter(name => /^\d+$/.test(name))
  const found = await Promise.all(
    pids.map(async pid => {
      const [groups, command] = await Promise.all(
        ['cgroup', 'cmdline'].map(file => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '')),
      )
      const ours = groups!.includes(`/${cgroup}/`) && groups!.includes(uid)
      return ours && command ? [{ pid: Number(pid), command }] : []
    }),
  )
  const isHolder = ({ command }: { command: string }) => Number(command.startsWith('/pause'))
  return found.flat().sort((a, b) => isHolder(b) - isHolder(a))
}

/**
 * Kills the processes of all these pods at once, and returns that time in milliseconds since the epoch. Pods without a
 * process are left out.
 */
export async function crashAll(plan: ClusterPlan, uids: readonly string[]): Promise<number> {
  const pids = (await Promise.all(uids.map(uid => processesOf(plan, uid)))).flat()
  // A short-lived child may have ended since, and the others end with the first process of their container.
  for (const pid of pids) sendSignal(pid, 'SIGKILL')
  return Date.now()
}
