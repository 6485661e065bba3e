// Real registries on loopback: Verdaccio for npm, and Debian's docker-registry for images and charts. Both demand a login.
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from 'zx'
import { createOnce } from '../../foundation/exclusively.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { installPrograms } from '../../tools/debian-programs.ts'
import { type ComponentProcess, startComponent } from '../cluster/component.ts'
import { until } from '../cluster/until.ts'
import { cachedPackages } from './cached-packages.ts'

const MAX_INSTALL_MS = 10 * 60_000
const MAX_START_MS = 90_000

export const registryAccount = { username: 'tester', password: 'a-password-of-the-test' }
/** The account, with its password hashed by bcrypt. */
const HTPASSWD = 'tester:$2y$04$abcdefghijklmnopqrstuujE09iTL9IekHse/v52aT4z76Rb17j3a\n'

/** Verdaccio, and the validator of CycloneDX with its optional packages. */
const npmPackages = {
  verdaccio: '6.10.4',
  '@cyclonedx/cyclonedx-library': '10.5.1',
  ajv: '8',
  'ajv-formats': '3',
  'ajv-formats-draft2019': '1',
  'spdx-expression-parse': '4',
}

export interface RegistryPrograms {
  readonly dockerRegistry: string
  /** A project that has `npmPackages` installed. */
  readonly npmProject: string
}

/** Installs the registries and skopeo, once for this machine. `missing` says why that failed. */
export async function registryPrograms(log: (line: string) => void): Promise<RegistryPrograms | { missing: string }> {
  const debian = await cachedPackages(['docker-registry'], log)
  if ('missing' in debian) return debian
  const npmProject = join(cacheFolder(), `verdaccio-${npmPackages.verdaccio}`)
  const problem =
    (await installPrograms({ '/usr/bin/skopeo': 'skopeo' }, log).catch((error: Error) => error.message)) ??
    (await createOnce(npmProject, MAX_INSTALL_MS, async partial => {
      log('installing Verdaccio and the validator of CycloneDX from npm, once for this machine')
      mkdirSync(partial, { recursive: true })
      writeFileSync(join(partial, 'package.json'), JSON.stringify({ private: true, dependencies: npmPackages }))
      await $({ cwd: partial, quiet: true })`npm install --prefix . --ignore-scripts --no-audit --no-fund`
    }))
  return problem ? { missing: problem } : { dockerRegistry: join(debian.folder, 'usr/bin/docker-registry'), npmProject }
}

export interface RunningRegistry extends Pick<ComponentProcess, 'kill'> {
  /** `127.0.0.1:PORT` */
  readonly address: string
}

/** Starts a server with this configuration as its last argument, and reads its address from the log. */
async function startServer(folder: string, [program, ...args]: string[], config: object): Promise<RunningRegistry> {
  const cwd = mkdtempSync(join(folder, 'server-'))
  writeFileSync(join(cwd, 'htpasswd'), HTPASSWD)
  writeFileSync(join(cwd, 'config.yaml'), JSON.stringify(config))
  const server = startComponent('registry', program!, [...args, 'config.yaml'], { cwd, logFile: join(cwd, 'log') })
  const listening = () => /(?:listening on |http address - http:\/\/)(127\.0\.0\.1:\d+)/.exec(server.log())?.[1]
  const address = await until('the registry listens', { withinMs: MAX_START_MS, describe: server.log }, listening)
  return { address, kill: server.kill }
}

interface OciRegistryOptions {
  /** By default the registry takes a free port. */
  readonly port?: number
  /** The files with which it serves HTTPS instead of HTTP. */
  readonly tls?: { readonly certificate: string; readonly key: string }
  /** This command prefix runs the registry in another network namespace. */
  readonly prefix?: readonly string[]
}

/** Starts docker-registry. Registries that are started in the same folder have the same contents. */
export const startOciRegistry = (
  { dockerRegistry }: Pick<RegistryPrograms, 'dockerRegistry'>,
  folder: string,
  { port = 0, tls, prefix = [] }: OciRegistryOptions,
): Promise<RunningRegistry> =>
  startServer(folder, [...prefix, dockerRegistry, 'serve'], {
    version: '0.1',
    storage: { filesystem: { rootdirectory: join(folder, 'oci-storage') } },
    auth: { htpasswd: { realm: 'test', path: 'htpasswd' } },
    http: { addr: `127.0.0.1:${port}`, tls },
  })

/** Starts Verdaccio without any other registry behind it. Everyone may read, and `token` may publish. */
export async function startNpmRegistry(
  { npmProject }: RegistryPrograms,
  folder: string,
  port: number,
): Promise<RunningRegistry & { readonly token: string }> {
  const program = join(npmProject, 'node_modules/verdaccio/bin/verdaccio')
  const server = await startServer(folder, [process.execPath, program, '--config'], {
    listen: `127.0.0.1:${port}`,
    storage: './storage',
    max_body_size: '100mb',
    web: { enable: false },
    auth: { htpasswd: { file: './users' } },
    packages: { '**': { access: '$all', publish: '$authenticated' } },
  })
  const { username: name, password } = registryAccount
  const answer = await fetch(`http://${server.address}/-/user/org.couchdb.user:${name}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name, password }),
  })
  return { ...server, token: ((await answer.json()) as { token: string }).token }
}
