// `resources.limits` on this machine. A node limits its CPU time itself (runtime/host/throttle.ts), and its supervisor watches its memory.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { mergeResources, type Resources } from '../api/pod-settings.ts'
import type { Testnet } from '../api/testnet.ts'
import { readAnonymousBytes } from '../foundation/process-usage.ts'
import { processGroupsOf } from '../testnet/services.ts'
import { LocalError } from './errors.ts'

export const limitsOf = ({ spec }: Testnet, group: string): Resources['limits'] =>
  mergeResources(spec.defaults, processGroupsOf(spec).find(({ name }) => name === group) ?? {}).limits

/** @throws LocalError when a group has a limit that this system cannot apply */
export function checkResourceLimits(testnet: Testnet, platform: NodeJS.Platform = process.platform): void {
  const limited = processGroupsOf(testnet.spec).find(({ name }) => limitsOf(testnet, name).cpu !== undefined)
  if (limited && platform !== 'linux')
    throw new LocalError(
      'refused',
      `group ${limited.name} has \`resources.limits.cpu\`, which Trellis can apply only on Linux`,
      'remove that limit, or run the testnet on Linux or in a cluster',
    )
}

/** Returns the memory of a node's processes that counts for its limit. Without /proc that is all resident memory of its process group. */
export async function limitedMemoryBytes(pid: number, platform: NodeJS.Platform = process.platform): Promise<number> {
  if (platform === 'linux') return readAnonymousBytes(pid)
  const { stdout } = await promisify(execFile)('ps', ['-axo', 'pgid=,rss='])
  const rows = stdout.split('\n').map(line => line.trim().split(/\s+/).map(Number))
  return rows.reduce((sum, [group, kiB = 0]) => sum + (group === pid ? 1_024 * kiB : 0), 0)
}
