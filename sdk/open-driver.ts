// Chooses the driver for the options of the library or of a search.

import type { Driver } from './driver.ts'
import type { HostSettings } from './library/protocol.ts'
import { localDriver } from './local/driver.ts'
import { PROGRAM } from './program-names.ts'

/**
 * Returns the driver of the chosen cluster, in the document's namespace. Without a cluster it returns the driver of
 * this machine, with `root` as its state root.
 * @throws UsageError
 */
export async function openDriver(
  { cluster: choice }: Pick<HostSettings, 'cluster'>,
  document: { readonly metadata: { readonly namespace?: string | undefined } },
  root?: string,
): Promise<Driver> {
  const { env } = process
  if (!choice) return localDriver(env, root)
  const { connect } = await import('./cluster/connect.ts')
  const { clusterDriver } = await import('./cluster/driver.ts')
  return clusterDriver(connect(choice === true ? {} : choice, PROGRAM, env).withNamespaceOf(document), { env })
}
