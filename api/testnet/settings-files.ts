// The *settings files* of a testnet hold the settings of its chain, such as its genesis and its configuration. They are
// public, while every other file that a client gets counts as a secret (ADR 15).

import type { z } from 'zod'
import { clientSpecs, findGenesisFile } from '../../clients/families/specs.ts'
import { type ClientSettings, clientNameOf } from './protocols.ts'
import { pathParts } from './scripts.ts'
import type { testnetSchema } from './testnet.ts'

/** Returns the paths that the presets and the Testnet name as settings files. The spec need not have its defaults. */
export function settingsFilesOf({
  chain = {},
  groups,
  services = [],
}: z.input<typeof testnetSchema>['spec']): string[] {
  const ofGroups = groups.flatMap(({ client: written }) => {
    const client = (typeof written === 'string' ? { preset: written } : written) as ClientSettings | undefined
    const preset = clientNameOf(chain, client)
    const ofPreset = preset && preset !== 'exec' ? clientSpecs[preset].settingsFiles : []
    return [...ofPreset, ...(client?.settingsFiles ?? [])]
  })
  const ofServices = services.flatMap(service => service.settingsFiles ?? [])
  return [...new Set([...ofGroups, ...ofServices, findGenesisFile(chain) ?? []].flat())]
}

/** Returns whether the path ends with one of `settingsFiles`, as `node0/genesis.json` ends with `genesis.json`. */
export function isSettingsFile(settingsFiles: readonly string[], path: string): boolean {
  const ending = (written: string): string => ['', ...pathParts(written).filter(part => part !== '..')].join('/')
  return settingsFiles.some(named => ending(named) !== '' && ending(path).endsWith(ending(named)))
}
