// Connects to the container *engine*, which is Docker or Podman, through the library Dockerode. See ADR 27.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { Agent } from 'node:http'
import { hostname } from 'node:os'
import { join } from 'node:path'
import Dockerode from 'dockerode'
import { duplexFrom } from '../../foundation/net/duplex-from.ts'
import { LocalError } from '../errors.ts'
import { DOCKER_SOCKET, type EngineAddress, engineAddresses } from './engine-address.ts'

/** The minor versions of the API that this code is written for: those of Docker 20.10 and 27. */
const OLDEST_API = 41
const NEWEST_API = 47
const MAX_ANSWER_MS = 30_000

export interface Engine {
  readonly docker: Dockerode
  /** The engine's name and version, such as `Docker 27.1.0`. */
  readonly name: string
  /** The engine's address, in the form of DOCKER_HOST. */
  readonly host: string
  /** The user's environment, in which a program such as Compose reaches the same engine. */
  readonly env: NodeJS.ProcessEnv
  /** The path of the engine's socket on its own host, which a container can mount. */
  readonly socket: string
  /** The engine's architecture as images name it: `amd64` or `arm64`. */
  readonly architecture: string
  readonly isPodman: boolean
  readonly isRootless: boolean
}

/** Returns the engine's own words for an error, without those that the library adds. */
export const engineMessage = (error: unknown): string =>
  (error as Error).message.replace(/^\(HTTP code \d+\) .*? - /, '').trim()

/**
 * Returns the answer, or undefined if the engine has no such object. Podman answers 500 for a container that it is
 * just removing.
 */
export const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch(error =>
    error.statusCode === 404 || /no such container/.test(error.message) ? undefined : Promise.reject(error),
  )

/** Connects through the user's `ssh`, which knows their configuration and checks the key of the host. */
function sshAgent({ host, username, pathname }: URL, env: NodeJS.ProcessEnv): Agent {
  const socket = pathname.length > 1 ? ['--host', `unix://${pathname}`] : []
  const args = ['-T', '--', `ssh://${username && `${username}@`}${host}`, 'docker', ...socket, 'system', 'dial-stdio']
  const createConnection = () => {
    const ssh = spawn('ssh', args, { env, stdio: ['pipe', 'pipe', 'inherit'] })
    const stream = duplexFrom(ssh.stdout, ssh.stdin)
    ssh.on('error', error => stream.destroy(error))
    return stream.on('error', () => {}).on('close', () => ssh.kill())
  }
  return Object.assign(new Agent(), { createConnection })
}

/**
 * Returns the options for Dockerode. It takes missing options from the environment of this process, so each case sets
 * the host and the protocol.
 */
function optionsOf({ host, tlsFolder }: EngineAddress, env: NodeJS.ProcessEnv): object {
  if (host.startsWith('unix:')) return { protocol: 'http', host: '', socketPath: host.replace(/^unix:(\/\/)?/, '') }
  const url = new URL(host)
  if (url.protocol === 'ssh:') return { protocol: 'http', host: '', socketPath: host, agent: sshAgent(url, env) }
  if (!tlsFolder) return { protocol: 'http', host: url.hostname, port: url.port || 2375 }
  const files = ['ca', 'cert', 'key'].map(name => join(tlsFolder, `${name}.pem`))
  const [ca, cert, key] = files.map(file => (existsSync(file) ? readFileSync(file) : undefined))
  return { protocol: 'https', host: url.hostname, port: url.port || 2376, ca, cert, key }
}

/**
 * Returns the newest version that both sides know, or else the oldest that the engine still serves.
 * @throws LocalError
 */
export function negotiateApi(served: { ApiVersion: string; MinAPIVersion?: string }): string {
  const minor = (version = '1.0') => Number(version.split('.')[1])
  if (minor(served.ApiVersion) >= OLDEST_API)
    return `v1.${Math.max(Math.min(minor(served.ApiVersion), NEWEST_API), minor(served.MinAPIVersion))}`
  const message = `the container engine is too old (API ${served.ApiVersion})`
  throw new LocalError('no-engine', message, 'use Docker 20.10, Podman 4.3 or newer')
}

/** Connects to one address, agrees on a version of the API, and finds out what kind of engine it is. */
async function connectTo(address: EngineAddress, env: NodeJS.ProcessEnv): Promise<Engine> {
  const options: Dockerode.DockerOptions = optionsOf(address, env)
  const { modem } = new Dockerode(options)
  const request = { method: 'GET', statusCodes: { 200: true }, abortSignal: AbortSignal.timeout(MAX_ANSWER_MS) }
  const get = <T>(path: string) =>
    new Promise<T>((resolve, reject) =>
      modem.dial({ ...request, path }, (error, answer) => (error ? reject(error) : resolve(answer as T))),
    )
  const served = await get<Dockerode.DockerVersion>('/version')
  const version = negotiateApi(served)
  const isPodman = served.Components?.some(({ Name }) => Name.startsWith('Podman')) === true
  const info = await get<{
    Name?: string
    SecurityOptions?: string[]
    host?: { security: { rootless: boolean }; remoteSocket?: { path: string } }
  }>(isPodman ? '/v4.0.0/libpod/info' : `/${version}/info`)
  const isRootless = info.host?.security.rootless ?? info.SecurityOptions?.includes('name=rootless') === true
  // An engine in a virtual machine or a container has another host name, and the socket here only forwards to it.
  const isHere = address.host.startsWith('unix:') && (isRootless || info.Name === hostname())
  const socket = info.host?.remoteSocket?.path.replace(/^unix:(\/\/)?/, '') ?? (isHere && options.socketPath)
  return {
    docker: new Dockerode({ ...options, version }),
    name: `${isPodman ? 'Podman' : 'Docker'} ${served.Version}`,
    host: address.host,
    env: address.tlsFolder ? env : { ...env, DOCKER_HOST: address.host, DOCKER_CONTEXT: undefined },
    socket: env.TRELLIS_ENGINE_SOCKET || socket || DOCKER_SOCKET,
    architecture: served.Arch,
    isPodman,
    isRootless,
  }
}

function howToStart(env: NodeJS.ProcessEnv): string {
  const has = (program: string) => !spawnSync(program, ['--version'], { env }).error
  const service = process.platform === 'linux' ? 'systemctl --user enable --now podman.socket' : 'podman machine start'
  const ways = [has('docker') && 'start Docker', has('podman') && `start Podman's API with \`${service}\``]
  return `${ways.filter(Boolean).join(', or ') || 'install Docker or Podman'}; DOCKER_HOST names an engine elsewhere`
}

/** Turns a failure to connect into a LocalError with a fix. */
function explain(error: unknown, { host, source }: EngineAddress, env: NodeJS.ProcessEnv): LocalError {
  if (error instanceof LocalError) return error
  const where = source ? `${host} (from ${source})` : host
  if ((error as NodeJS.ErrnoException).code === 'EACCES') {
    const fix = 'run `sudo usermod -aG docker $USER` and log in again, or use rootless Podman'
    return new LocalError('no-engine', `you have no permission to use the container engine at ${where}`, fix)
  }
  const fix = source ? `start that engine, or correct ${source}` : howToStart(env)
  return new LocalError('no-engine', `no container engine answers at ${where}: ${engineMessage(error)}`, fix)
}

/**
 * Connects to the engine that the user has chosen, or else to the first default one that answers.
 * @throws LocalError
 */
export async function connectEngine(env: NodeJS.ProcessEnv = process.env): Promise<Engine> {
  let problem: LocalError | undefined
  for (const address of engineAddresses(env)) {
    try {
      return await connectTo(address, env)
    } catch (error) {
      problem ??= explain(error, address, env)
    }
  }
  throw problem ?? new LocalError('no-engine', 'no container engine is running', howToStart(env))
}
