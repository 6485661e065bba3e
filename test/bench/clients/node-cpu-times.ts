import { readFileSync } from 'node:fs'
import { processTree, readCpuTime, readProcFile } from '../../../foundation/process/process-usage.ts'

/** Measures the CPU time of the processes of each CometBFT node, including those that end or start in the meantime. */
export class NodeCpuTimes {
  readonly #recordFile: string
  readonly #seen = new Map<number, { node: string; isClient: boolean; firstMs: number; lastMs: number }>()

  constructor(recordFile: string) {
    this.#recordFile = recordFile
  }

  /** Starts the count again from now. */
  restart(): void {
    this.poll()
    for (const each of this.#seen.values()) each.firstMs = each.lastMs
  }

  poll(): void {
    // The record of the older commit has other fields.
    const { nodes } = JSON.parse(readFileSync(this.#recordFile, 'utf8'))
    for (const { name, process } of nodes)
      for (const pid of processTree(process ? [process.pid] : [])) {
        const isClient = readProcFile(pid, 'comm') === 'cometbft\n'
        const lastMs = readCpuTime(pid)?.ownMs
        const firstMs = this.#seen.get(pid)?.firstMs ?? 0
        if (lastMs !== undefined) this.#seen.set(pid, { node: name, isClient, firstMs, lastMs })
      }
  }

  sum(nodes: readonly string[], clientOnly: boolean): number {
    return this.#seen
      .values()
      .filter(({ node, isClient }) => nodes.includes(node) && (isClient || !clientOnly))
      .reduce((total, { firstMs, lastMs }) => total + lastMs - firstMs, 0)
  }
}
