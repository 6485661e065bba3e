// Checks that this machine can apply `resources.limits`. A node limits its own CPU time (runtime/host/throttle.ts), and
// its node supervisor watches its memory.

import type { Testnet } from '../../api/testnet/testnet.ts'
import { limitsOf, processGroupsOf } from '../../testnet/services.ts'
import { LocalError } from '../errors.ts'

/** @throws LocalError if a group has a CPU limit and this system is not Linux. */
export function checkResourceLimits(testnet: Testnet, platform: NodeJS.Platform = process.platform): void {
  const limited = processGroupsOf(testnet.spec).find(({ name }) => limitsOf(testnet, name).cpu !== undefined)
  if (limited && platform !== 'linux')
    throw new LocalError(
      'refused',
      `group ${limited.name} has \`resources.limits.cpu\`, which Trellis can apply only on Linux`,
      'remove that limit, or run the testnet on Linux or in a cluster',
    )
}
