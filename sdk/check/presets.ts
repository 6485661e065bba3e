// Checks which presets have their program on this machine.
import { clientNames, type PresetFile, presetFiles } from '../../api/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { builtProgram } from '../../foundation/cache-folder.ts'
import { findInPath, isInPath } from '../shell-line.ts'
import { type CheckRow, ok, without } from './row.ts'

/** The program of each preset that is a file, and where to get it. */
const installed: Readonly<Record<PresetFile, { program: string; source: string }>> = {
  bitcoind: { program: 'bitcoind', source: 'Bitcoin Core (https://bitcoincore.org/en/download)' },
  etcd: {
    program: 'etcd',
    source: 'the Debian package etcd-server, which works without root too (docs/start/install.md)',
  },
  monero: { program: 'monerod', source: 'the Debian package monero' },
}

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
    const { program, source } = installed[name]
    const path = findInPath(program, env)
    return path ? ok(name, path) : without(name, `${program} is not in PATH`, `install ${source}`)
  })
  return [...built, ...others]
}
