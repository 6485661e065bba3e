// Runs the command as a user without privileges and without /usr/sbin in PATH, also when the tests run as root.
import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { repositoryRoot } from '../../tools/ci/test-files.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const NOBODY = 65_534

export interface UserCommandLine extends CommandLine {
  readonly uid: number
  /** Where that user finds the repository. */
  readonly checkout: string
}

export function ordinaryUser(): UserCommandLine {
  const uid = process.getuid!()
  if (uid !== 0) return { ...commandLine(realNodes), uid, checkout: repositoryRoot }
  const { root, remove } = temporaryRoot()
  const checkout = join(root, 'checkout')
  const launcher = join(root, 'trellis')
  mkdirSync(checkout)
  chmodSync(root, 0o755)
  // Only root may be allowed to enter the folders above the repository and above Node, so both are mounted here.
  const node = join(root, 'bin/node')
  mkdirSync(dirname(node))
  writeFileSync(node, '')
  const mounts = `mount --bind ${repositoryRoot} ${checkout} && mount --bind ${process.execPath} ${node}`
  const asNobody = `setpriv --reuid ${NOBODY} --regid ${NOBODY} --clear-groups env PATH=${dirname(node)}:/usr/bin:/bin`
  const line = `${mounts} && exec ${asNobody} ${checkout}/bin/trellis "$@"`
  writeFileSync(launcher, `#!/bin/sh\nexec unshare --mount sh -c '${line}' - "$@"\n`, { mode: 0o755 })
  const cli = commandLine({ ...realNodes, HOME: '', XDG_CACHE_HOME: '', NODE_COMPILE_CACHE: '' }, launcher)
  for (const folder of [dirname(cli.home), cli.folder]) chownSync(folder, NOBODY, NOBODY)
  return { ...cli, uid: NOBODY, checkout, remove: () => cli.remove().finally(remove) }
}
