// Runs programs as a user without root, who has nothing of Trellis yet.
import { execFile, execFileSync } from 'node:child_process'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'

/**
 * A user and group that nothing else on the machine runs as, unlike `nobody`, so its files are those of this test.
 * Debian's policy (9.2.2) gives the ids from 65,000 to 65,533 to no account.
 */
export const USER = 65_000 + (process.pid % 500)
const execute = promisify(execFile)

/** Runs programs as `USER` in `/`, with npm's settings of this machine and nothing of our own environment. */
export function ordinaryUser(home: string, timeout: number) {
  const prefix = join(home, 'npm')
  const path = (process.env.PATH ?? '').split(delimiter).filter(folder => !folder.includes('node_modules'))
  const setting = (name: string): string => execFileSync('npm', ['config', 'get', name], { encoding: 'utf8' }).trim()
  const env = {
    HOME: home,
    PATH: [join(prefix, 'bin'), ...path].join(delimiter),
    npm_config_prefix: prefix,
    npm_config_globalconfig: setting('globalconfig'),
    npm_config_registry: setting('registry'),
    // A registry behind a proxy may have a certificate authority of its own.
    NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS,
    npm_config_fetch_retries: '0',
    // npm keeps compiled code in the folder for temporary files.
    NODE_DISABLE_COMPILE_CACHE: '1',
  }
  const options = { cwd: '/', env, uid: USER, gid: USER, timeout }
  return {
    packageFolder: join(prefix, 'lib/node_modules/trellis'),
    run: async (program: string, ...args: string[]) => (await execute(program, args, options)).stdout,
  }
}
