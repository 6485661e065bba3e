// `spec.scripts` in a pod: keys of the group's ConfigMap, which the kubelet writes into a folder that cannot be changed.
import { pathWordsOf } from '../../api/check/scripts.ts'
import { SCRIPTS_FOLDER } from '../../api/pod-layout.ts'
import { pathParts, type ShippedScript } from '../../api/scripts.ts'
import type { Testnet } from '../../api/testnet.ts'

type Spec = Testnet['spec']

const VOLUME = 'scripts'
/** Only this folder of the volume is mounted, because its top has links, and some scripts compare their path with their real one. */
const ROOT = 'root'

const keyOf = (index: number): string => `script-${index}`

/** Returns all scripts if a command of the group or service names a path, because one script may load another. */
export const scriptsOf = (spec: Spec, group: string): readonly ShippedScript[] =>
  spec.scripts && pathWordsOf(spec).some(({ owner }) => owner === group) ? spec.scripts : []

/** Returns a path below the mounted folder. The Testnet's own folder lies so deep in it that `../` does not lead out. */
function placeOf(scripts: readonly ShippedScript[], path: string): string {
  const depth = Math.max(...scripts.map(script => pathParts(script.path).lastIndexOf('..') + 1))
  return pathParts('_/'.repeat(depth) + path).join('/')
}

/** Returns the folder of a pod that stands for that of the Testnet's file. */
export const scriptsHome = (scripts: readonly ShippedScript[]): string => `${SCRIPTS_FOLDER}/${placeOf(scripts, '.')}`

export const scriptData = (scripts: readonly ShippedScript[]): Record<string, string> =>
  Object.fromEntries(scripts.map(({ text = '' }, index) => [keyOf(index), text]))

/** Returns the volume and its mount; none without scripts. `configMap` has their `scriptData`. */
export function scriptVolume(scripts: readonly ShippedScript[], configMap: string) {
  if (scripts.length === 0) return { volumes: [], volumeMounts: [] }
  const items = scripts.map(({ path, executable }, index) => ({
    key: keyOf(index),
    path: `${ROOT}/${placeOf(scripts, path)}`,
    mode: executable ? 0o555 : 0o444,
  }))
  return {
    volumes: [{ name: VOLUME, configMap: { name: configMap, items } }],
    volumeMounts: [{ name: VOLUME, mountPath: SCRIPTS_FOLDER, subPath: ROOT, readOnly: true }],
  }
}
