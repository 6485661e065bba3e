// Puts `spec.scripts` into a pod. Each script is a key of the group's ConfigMap, which is mounted as a read-only
// folder.
import { SCRIPTS_FOLDER } from '../../api/cluster/pod-layout.ts'
import type { ShippedScript } from '../../api/testnet/scripts.ts'
import { scriptPlace } from '../../testnet/containers/container-layout.ts'

const VOLUME = 'scripts'
/**
 * Only this subfolder is mounted. The top of the volume contains symbolic links, and some scripts compare their path
 * with their real path.
 */
const ROOT = 'root'

const keyOf = (index: number): string => `script-${index}`

export const scriptData = (scripts: readonly ShippedScript[]): Record<string, string> =>
  Object.fromEntries(scripts.map(({ text = '' }, index) => [keyOf(index), text]))

/**
 * Returns the volume for the scripts and its mount, or empty lists without scripts. `configMap` names the ConfigMap
 * that has their `scriptData`.
 */
export function scriptVolume(scripts: readonly ShippedScript[], configMap: string) {
  if (scripts.length === 0) return { volumes: [], volumeMounts: [] }
  const items = scripts.map(({ path, executable }, index) => ({
    key: keyOf(index),
    path: `${ROOT}/${scriptPlace(scripts, path)}`,
    mode: executable ? 0o555 : 0o444,
  }))
  return {
    volumes: [{ name: VOLUME, configMap: { name: configMap, items } }],
    volumeMounts: [{ name: VOLUME, mountPath: SCRIPTS_FOLDER, subPath: ROOT, readOnly: true }],
  }
}
