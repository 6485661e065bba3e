// Finds the container engine as the commands `docker` and `podman` do.
import { hash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { LocalError } from '../errors.ts'

export const DOCKER_SOCKET = '/var/run/docker.sock'

export interface EngineAddress {
  /** The address in the form of DOCKER_HOST. */
  readonly host: string
  /** The setting that names this address. It is absent for a default socket. */
  readonly source?: string
  /** The folder with ca.pem, cert.pem and key.pem, if the engine uses TLS. */
  readonly tlsFolder?: string
}

export const dockerFolder = (env: NodeJS.ProcessEnv): string =>
  env.DOCKER_CONFIG || join(env.HOME || homedir(), '.docker')

/** Returns a JSON file of Docker or Podman. Like them, it ignores a file that is missing or damaged. */
export function readEngineSettings<T>(path: string): Partial<T> {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) ?? {}
  } catch {
    return {}
  }
}

function addressOfContext(folder: string, name: string): EngineAddress {
  const id = hash('sha256', name)
  const source = `the Docker context "${name}"`
  const file = join(folder, 'contexts/meta', id, 'meta.json')
  const host = readEngineSettings<{ Endpoints: { docker?: { Host?: string } } }>(file).Endpoints?.docker?.Host
  if (!host) throw new LocalError('no-engine', `${source} does not exist`, 'choose one from `docker context ls`')
  const tlsFolder = join(folder, 'contexts/tls', id, 'docker')
  return { host, source, ...(existsSync(tlsFolder) && { tlsFolder }) }
}

/** Returns the one address that the user has chosen, or else the default sockets that exist. @throws LocalError */
export function engineAddresses(env: NodeJS.ProcessEnv): EngineAddress[] {
  const folder = dockerFolder(env)
  if (env.DOCKER_HOST) {
    const host = env.DOCKER_HOST.includes('://') ? env.DOCKER_HOST : `tcp://${env.DOCKER_HOST}`
    const usesTls = env.DOCKER_TLS_VERIFY || env.DOCKER_TLS
    return [{ host, source: 'DOCKER_HOST', ...(usesTls && { tlsFolder: env.DOCKER_CERT_PATH || folder }) }]
  }
  if (env.CONTAINER_HOST && !env.DOCKER_CONTEXT) return [{ host: env.CONTAINER_HOST, source: 'CONTAINER_HOST' }]
  const context =
    env.DOCKER_CONTEXT || readEngineSettings<{ currentContext: string }>(join(folder, 'config.json')).currentContext
  if (context && context !== 'default') return [addressOfContext(folder, context)]
  return defaultSockets(env).map(path => ({ host: `unix://${path}` }))
}

/** Returns the default sockets of Docker and Podman that exist. */
export function defaultSockets(env: NodeJS.ProcessEnv): string[] {
  const runtime = env.XDG_RUNTIME_DIR || `/run/user/${process.getuid?.()}`
  const ofDocker = [DOCKER_SOCKET, join(runtime, 'docker.sock'), join(dockerFolder(env), 'run/docker.sock')]
  const ofPodman = [runtime, '/run'].map(parent => join(parent, 'podman/podman.sock'))
  return [...ofDocker, ...ofPodman, join(tmpdir(), 'podman/podman-machine-default-api.sock')].filter(existsSync)
}
