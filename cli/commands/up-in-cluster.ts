// trellis up FILE --context: applies a Testnet to a cluster and waits until it is ready. The testnet keeps running when the
// command ends or is interrupted.

import { applyTestnet, waitReady } from '../../sdk/cluster/bring-up.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { clusterDriver } from '../../sdk/cluster/driver.ts'
import { readTestnetFile } from '../../sdk/documents.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { accessLines, exposureLines } from '../views/access.ts'
import { nodeTable } from '../views/nodes.ts'

interface UpInClusterOptions {
  readonly detach?: boolean
  readonly name?: string
  readonly timeout?: number
  readonly forceConflicts?: boolean
}

/** Returns where the testnet is: its file may name the namespace. */
export async function upInCluster(
  file: string,
  { detach = false, name: otherName, timeout, forceConflicts: force = false }: UpInClusterOptions,
  chosen: Cluster,
  terminal: Terminal,
): Promise<{ readonly name: string; readonly namespace: string }> {
  const progress = stderrProgress(terminal.live)
  const interrupts = listenForInterrupts()
  try {
    const { written } = readTestnetFile(file, otherName)
    const cluster = chosen.withNamespaceOf(written)
    const { name } = written.metadata
    const { testnet, applied } = await applyTestnet(cluster, written, { force }, interrupts.stop)
    progress.line(`${name} ${applied} ${cluster.place}`)
    const next = `${cluster.command(`status ${name}`)} shows its status, ${cluster.command(`down ${name}`)} deletes it with its data`
    const where = { name, namespace: cluster.namespace }
    if (detach) {
      terminal.err(next)
      return where
    }
    const ready = await waitReady(cluster, testnet, timeout, text => progress.update(text), interrupts.stop)
    const driver = clusterDriver(cluster, { env: terminal.env })
    const { value: access, notes } = await driver.access(name)
    progress.clear()
    terminal.out(nodeTable(access.nodes, { wide: false, columns: terminal.columns, paint: terminal.paint }))
    const suspended = (ready.spec as { suspend?: unknown }).suspend === true
    const usage = [...accessLines(access, cluster.command(`env ${name}`)), ...exposureLines(ready)]
    for (const line of [...(suspended ? [] : usage), ...notes]) terminal.err(line)
    terminal.err(`${name} ${suspended ? 'is suspended' : 'runs'}; ${next}`)
    return where
  } finally {
    progress.clear()
    interrupts.release()
    chosen.close()
  }
}
