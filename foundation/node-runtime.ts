// Finds the Node.js that Trellis runs on (ADR 36). The user's own Node runs this file, so it must work on Node 20.

import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { platformFolder, platformPackage } from './package-folder.ts'

/** Trellis needs at least this major version of Node. Keep it equal to the number in bin/trellis. */
const RUNTIME_MAJOR = 26

/**
 * Returns the path of a Node that Trellis can run on. That is the running one if it is new enough, and otherwise that
 * of the platform's package or of a clone. @throws Error with the reason and the fix
 */
export function findRuntime(version: string = process.versions.node, folder?: string): string {
  if (Number.parseInt(version, 10) >= RUNTIME_MAJOR) return process.execPath
  const own = ['bin/node', 'node_modules/.bin/node']
    .map(path => join(folder ?? platformFolder(), path))
    .find(existsSync)
  const problem = own ? whyNotRunnable(own) : `the package ${platformPackage()} is missing; install it too, or`
  if (own && !problem) return realpathSync(own)
  throw new Error(
    `Trellis needs Node ${RUNTIME_MAJOR}, this is Node ${version}, and ${problem} install Node ${RUNTIME_MAJOR}`,
  )
}

/**
 * Returns why this Node does not start, or undefined if it does. ENOENT means that glibc's loader is missing, as
 * on Alpine.
 */
function whyNotRunnable(node: string): string | undefined {
  const { status, error, stderr } = spawnSync(node, ['--version'], {
    env: { ...process.env, NODE_OPTIONS: '' },
    encoding: 'utf8',
  })
  if (status === 0) return undefined
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT')
    return `${node} needs glibc, which this system lacks;`
  return `${node} does not run on this system (${error?.message ?? stderr.split('\n')[0]});`
}
