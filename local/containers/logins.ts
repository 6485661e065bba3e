// Reads the logins that `docker login` and `podman login` have stored. The engine itself has no logins, so Trellis must
// send one with each pull.

import { execFile } from 'node:child_process'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { required } from '../../foundation/required.ts'
import { dockerFolder, readEngineSettings } from './engine-address.ts'

const HUB = 'docker.io'
const HUB_SERVER = 'https://index.docker.io/v1/'
/** A credential helper gets this long, because it may ask for the password of a keychain. */
const MAX_HELPER_MS = 60_000

interface LoginFile {
  readonly auths: Record<string, { auth?: string; identitytoken?: string }>
  readonly credHelpers: Record<string, string>
  readonly credsStore: string
}

/**
 * Returns the registry, or the path in it, to which a key of a login file applies. Docker's keys may be URLs, and those
 * of Podman may name a part of a registry.
 */
const scopeOf = (key: string): string =>
  key.replace(/^https?:\/\/([^/]+).*/, '$1').replace(/^(index|registry-1)\.docker\.io/, HUB)
const fullName = (image: string): string =>
  /^(localhost|[^/]*[.:][^/]*)\//.test(image) ? scopeOf(image) : `${HUB}/${image}`
export const registryOfImage = (image: string): string =>
  required(fullName(image).split('/')[0], 'the registry of image', image)

/** Gets the login for a server from a credential helper of Docker. Rejects if the helper has none. */
async function askHelper(helper: string, serveraddress: string, env: NodeJS.ProcessEnv): Promise<object> {
  const run = promisify(execFile)(`docker-credential-${helper}`, ['get'], { env, timeout: MAX_HELPER_MS })
  required(run.child.stdin, 'the input of the credential helper')
    .on('error', () => {})
    .end(serveraddress)
  const { Username: username, Secret: password } = JSON.parse((await run).stdout)
  return { serveraddress, ...(username === '<token>' ? { identitytoken: password } : { username, password }) }
}

/** Returns the user's login for the image as the engine takes it, if there is one. */
export async function findLogin(image: string, env: NodeJS.ProcessEnv): Promise<object | undefined> {
  const serveraddress = registryOfImage(image) === HUB ? HUB_SERVER : registryOfImage(image)
  const repository = `${fullName(image).replace(/[:@][^/]*$/, '')}/`
  const closest = <T>(table: Record<string, T> = {}) =>
    Object.entries(table)
      .filter(([key]) => repository.startsWith(`${scopeOf(key)}/`))
      .sort(([a], [b]) => scopeOf(b).length - scopeOf(a).length)[0]?.[1]
  const ofPodman = [env.XDG_RUNTIME_DIR, env.XDG_CONFIG_HOME || join(env.HOME || homedir(), '.config')]
  const files = [env.REGISTRY_AUTH_FILE, join(dockerFolder(env), 'config.json')]
  for (const file of [...files, ...ofPodman.map(folder => folder && join(folder, 'containers/auth.json'))]) {
    const { auths, credHelpers, credsStore } = readEngineSettings<LoginFile>(file ?? '')
    const helper = closest(credHelpers) ?? credsStore
    // A helper also fails when it has no login, and a public image needs none.
    const stored = helper && (await askHelper(helper, serveraddress, env).catch(() => undefined))
    if (stored) return stored
    const { auth = '', identitytoken } = closest(auths) ?? {}
    const [username, ...password] = Buffer.from(auth, 'base64').toString().split(':')
    if (auth || identitytoken) return { serveraddress, username, password: password.join(':'), identitytoken }
  }
  return undefined
}
