// Checks for `trellis check` which presets can run on this machine. A preset describes the client of another project,
// and needs that client's program. A `without` row says what is lacking.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { clientNames, presetFiles } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { presetFileSpecs } from '../../clients/families/specs.ts'
import type { GoPreset } from '../../clients/presets/client.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { builtProgram } from '../../foundation/programs/cache-folder.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { isOlder } from '../../foundation/text/versions.ts'
import { whyNoRelays } from '../../local/network/choice.ts'
import type { Obstacle } from '../../local/network/support.ts'
import { expand } from '../../testnet/expand.ts'
import { readTestnetFile } from '../documents.ts'
import { findInPath, isInPath } from '../shell-line.ts'
import { type CheckRow, ok, without } from './row.ts'

const VERSION_WITHIN_MS = 30_000

/**
 * Returns a row for each preset, with the path of its program or what it lacks. `obstacle` is the reason why network
 * namespaces do not work here, if any.
 */
export function presetRows(env: NodeJS.ProcessEnv, obstacle: Obstacle | undefined): CheckRow[] {
  const found = (name: string, path: string): CheckRow =>
    obstacle && needsNamespaces(name)
      ? without(name, `needs direct connections, but ${obstacle.reason}`, obstacle.fix)
      : ok(name, path)
  const go = isInPath('go', env) ? '' : 'install Go (https://go.dev/dl), then '
  const built = clientNames.map(name => {
    const { program, module, oldest } = clients[name]
    const fetch = `${go}run ${suggest`fetch ${name}`} (${module.takes})`
    const inPath = findInPath(program, env)
    const unfit = inPath && oldest && whyUnfit(inPath, oldest, env)
    if (unfit) return without(name, unfit, `install ${oldest.version} or later; or remove it from PATH, and ${fetch}`)
    const path = inPath ?? builtProgram(program, module.version)
    return path ? found(name, path) : without(name, `${program} is not in PATH and not built`, fetch)
  })
  const others = presetFiles.map(name => {
    const { program, source } = presetFileSpecs[name]
    const path = findInPath(program, env)
    return path ? found(name, path) : without(name, `${program} is not in PATH`, `install ${source}`)
  })
  return [...built, ...others]
}

/**
 * Returns the reason if `--version` fails, or if the program is too old by the same rule as for `client.version`. A
 * program that prints no version counts as new.
 */
function whyUnfit(path: string, oldest: NonNullable<GoPreset['oldest']>, env: NodeJS.ProcessEnv): string | undefined {
  const { status, stdout } = spawnSync(path, ['--version'], { env, encoding: 'utf8', timeout: VERSION_WITHIN_MS })
  if (status !== 0) return `\`${path} --version\` failed`
  const version = /\d+\.\d+\.\d+/.exec(stdout)?.[0]
  return isOlder(version, oldest.version) ? `${path} is v${version}, and ${oldest.why}` : undefined
}

/** Tells whether the preset's example needs direct connections, by the same rule that `up` applies. */
function needsNamespaces(preset: string): boolean {
  const { testnet } = readTestnetFile(join(packageFolder(), `examples/clients/${preset}.yaml`), undefined)
  return whyNoRelays(testnet, expand(testnet)) !== undefined
}
