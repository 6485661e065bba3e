// Where the scripts and the processes of a node are in its pod, or in its containers on one machine (ADR 30). Pure.
import { pathWordsOf } from '../../api/check/clients/scripts.ts'
import { LAYOUT_VARIABLE, type PodLayout, SCRIPTS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { startingClient } from '../../api/testnet/releases.ts'
import { pathParts, type ShippedScript } from '../../api/testnet/scripts.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { ADOPTED_VARIABLE } from '../../foundation/process/adopted.ts'
import { clientOf } from '../expand.ts'

type Spec = Testnet['spec']

/** Returns all scripts if a command of the group or service names a path, because one script may load another. */
export const scriptsOf = (spec: Spec, group: string): readonly ShippedScript[] =>
  spec.scripts && pathWordsOf(spec).some(({ owner }) => owner === group) ? spec.scripts : []

/**
 * Returns where a script is stored, relative to the folder that is mounted in a container. The Testnet's own folder is
 * nested in that folder deeply enough that a script's `../` stays inside it.
 */
export function scriptPlace(scripts: readonly ShippedScript[], path: string): string {
  const depth = Math.max(...scripts.map(script => pathParts(script.path).lastIndexOf('..') + 1))
  return pathParts('_/'.repeat(depth) + path).join('/')
}

/** Returns the folder of a pod that stands for that of the Testnet's file. */
const scriptsHome = (scripts: readonly ShippedScript[]): string => `${SCRIPTS_FOLDER}/${scriptPlace(scripts, '.')}`

/** Returns the variables from which the sidecar learns where commands run, and where their scripts are. */
export function layoutVariables(spec: Spec, group: TestnetGroup): Record<string, string> {
  const scripts = scriptsOf(spec, group.name)
  const { command, exec } = startingClient(spec, group) ?? {}
  const main = command ?? clientOf({ spec }, group)?.client.program
  const containers = (exec?.processes ?? []).flatMap(({ name, image, command: [program] }) =>
    image === undefined ? [] : [{ process: name, ...(program !== undefined && program !== main && { program }) }],
  )
  if (scripts.length + containers.length === 0) return {}
  const layout: PodLayout = { ...(scripts.length > 0 && { scripts: scriptsHome(scripts) }), containers }
  return {
    [LAYOUT_VARIABLE]: JSON.stringify(layout),
    ...(containers.length > 0 && { [ADOPTED_VARIABLE]: '/tmp/trellis-adopted' }),
  }
}
