// Finds the Node.js that Trellis runs on (ADR 128). The user's own Node runs this file, so it must work on Node 20.

import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { platformFolder, platformPackage } from './package-folder.ts'

/** bin/trellis has this number too. */
const RUNTIME_MAJOR = 26

/**
 * Returns the path of a Node that Trellis can run on. That is the running one if it is new enough, and otherwise that of the
 * platform's package or of a clone. @throws Error with the reason and the fix
 */
export function findRuntime(): string {
  if (Number.parseInt(process.versions.node, 10) >= RUNTIME_MAJOR) return process.execPath
  const own = ['bin/node', 'node_modules/.bin/node'].map(path => join(platformFolder(), path)).find(existsSync)
  // It needs glibc, which Alpine lacks.
  if (own && spawnSync(own, ['--version'], { env: { ...process.env, NODE_OPTIONS: '' } }).status === 0)
    return realpathSync(own)
  const problem = own
    ? `${own} does not run on this system;`
    : `the package ${platformPackage()} is missing; install it too, or`
  throw new Error(
    `Trellis needs Node ${RUNTIME_MAJOR}, this is Node ${process.versions.node}, and ${problem} install Node ${RUNTIME_MAJOR}`,
  )
}
