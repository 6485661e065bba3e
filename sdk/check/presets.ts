// Checks which presets have their program on this machine.

import { clientNames, presetFiles } from '../../api/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { presetFileSpecs } from '../../clients/families/specs.ts'
import { builtProgram } from '../../foundation/cache-folder.ts'
import { findInPath, isInPath } from '../shell-line.ts'
import { type CheckRow, ok, without } from './row.ts'

/** Returns a row for each preset, with the path of its program or the way to get it. */
export function presetRows(env: NodeJS.ProcessEnv): CheckRow[] {
  const go = isInPath('go', env) ? '' : 'install Go (https://go.dev/dl), then '
  const built = clientNames.map(name => {
    const { program, module } = clients[name]
    const path = findInPath(program, env) ?? builtProgram(program, module.version)
    return path
      ? ok(name, path)
      : without(name, `${program} is not in PATH and not built`, `${go}run \`trellis fetch ${name}\` (${module.takes})`)
  })
  const others = presetFiles.map(name => {
    const { program, source } = presetFileSpecs[name]
    const path = findInPath(program, env)
    return path ? ok(name, path) : without(name, `${program} is not in PATH`, `install ${source}`)
  })
  return [...built, ...others]
}
