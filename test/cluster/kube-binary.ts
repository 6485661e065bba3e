// Provides the Kubernetes components for the tests. They are cached outside the repository, so that all checkouts on a
// machine share them. They come from conda-forge. Without micromamba, Go builds one binary, which acts as the component
// under whose name it is started.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { mkdir, rename, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx'
import { exclusively } from '../../foundation/exclusively.ts'
import { goVersion, withTimeLimit } from '../../foundation/programs/build-cache.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { condaPrograms } from '../support/conda-packages.ts'

const source = join(import.meta.dirname, 'kube')
const sourceFiles = ['go.mod', 'go.sum', 'main.go']
const condaPackages = [
  'kubernetes-server=1.34.3',
  'kubernetes-node=1.34.3',
  'kubernetes-client=1.34.3',
  'etcd=3.4.16',
  'coredns=1.8.4',
]
const components = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet',
  'kube-proxy',
  'kubectl',
  'etcd',
  'coredns',
] as const
export type Component = (typeof components)[number]

/** A cold build takes 4 minutes on two idle cores; on a busy machine several times that. */
const MAX_BUILD_MS = 40 * 60_000

export type FoundBinaries = { readonly folder: string } | { readonly missing: string }

/** Kubernetes' version as go.mod pins it. */
function kubernetesVersion(): string {
  const [, version] = /^require k8s\.io\/kubernetes (v\S+)$/m.exec(readFileSync(join(source, 'go.mod'), 'utf8')) ?? []
  if (!version) throw new Error('test/cluster/kube/go.mod does not require k8s.io/kubernetes')
  return version
}

/** Linker flags that stamp the version in, as Kubernetes' own build does. */
function linkerFlags(version: string): string {
  const [major = '', minor = ''] = version.slice(1).split('.')
  const stamps = {
    'k8s.io/component-base/version.gitVersion': version,
    'k8s.io/component-base/version.gitMajor': major,
    'k8s.io/component-base/version.gitMinor': minor,
    'k8s.io/component-base/version.gitTreeState': 'clean',
    'k8s.io/client-go/pkg/version.gitVersion': version,
  }
  return ['-s -w', ...Object.entries(stamps).map(([name, value]) => `-X ${name}=${value}`)].join(' ')
}

function sourceKey(): string {
  const hash = createHash('sha256').update(linkerFlags(kubernetesVersion()))
  for (const file of sourceFiles) hash.update(readFileSync(join(source, file)))
  return hash.digest('hex').slice(0, 16)
}

/** Returns a cached build of these sources. If Go is installed, the build must be from that version of Go. */
function cached(go: string | null): string | undefined {
  const root = cacheFolder()
  if (!existsSync(root)) return undefined
  const prefix = `kube-${sourceKey()}-`
  const name = readdirSync(root).find(entry => (go ? entry === prefix + go : entry.startsWith(prefix)))
  return name === undefined ? undefined : join(root, name)
}

/**
 * Returns the folder with one executable for each component: an earlier build, or conda-forge's. It compiles nothing, so
 * `npm test` can call it. `missing` says how to get them.
 */
export async function installedKubeBinaries(log: (line: string) => void = console.error): Promise<FoundBinaries> {
  const go = await goVersion()
  // The cached build is tried first, so that a machine on which the installation fails does not repeat it for each
  // test.
  const built = cached(go)
  const installed = built ? { folder: built } : await condaPrograms(condaPackages, log)
  if ('folder' in installed) return installed
  const none = `${installed.missing}, and ${cacheFolder()} has no build of Kubernetes ${kubernetesVersion()}`
  return { missing: go === null ? `${none}; install micromamba or Go` : `${none}; \`npm run test:all\` makes one` }
}

/**
 * Does what `installedKubeBinaries` does, but builds the components with Go as the last resort. `log` receives a line
 * before that, because it takes minutes.
 */
export async function kubeBinaries(log: (line: string) => void): Promise<FoundBinaries> {
  const found = await installedKubeBinaries(log)
  const go = await goVersion()
  if ('folder' in found || go === null) return found
  const folder = join(cacheFolder(), `kube-${sourceKey()}-${go}`)
  await mkdir(cacheFolder(), { recursive: true })
  try {
    await exclusively(`${folder}.lock`, MAX_BUILD_MS, async () => {
      if (existsSync(folder)) return
      log(`building Kubernetes ${kubernetesVersion()} with ${go}, once for this machine: 4 minutes or more`)
      await build(folder)
    })
  } catch (error) {
    // Without the module proxy, or the disk space, the rest of the tests can still run.
    return {
      missing: `Kubernetes ${kubernetesVersion()} could not be built: ${(error as Error).message.slice(0, 500)}`,
    }
  }
  return { folder }
}

async function build(folder: string): Promise<void> {
  const partial = `${folder}.${process.pid}`
  const version = kubernetesVersion()
  try {
    await mkdir(partial, { recursive: true })
    // These flags replace the user's GOFLAGS, so that the binary is the same wherever it is built.
    const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '-p=2 -buildvcs=false -mod=readonly' }
    const go = $({ cwd: source, env, quiet: true, timeout: MAX_BUILD_MS })
    await withTimeLimit(
      MAX_BUILD_MS,
      () => go`nice -n 10 go build -trimpath -o ${join(partial, 'hyperkube')} -ldflags ${linkerFlags(version)} .`,
    )
    for (const name of components) await symlink('hyperkube', join(partial, name))
    await rename(partial, folder).catch(error => {
      if (!existsSync(folder)) throw error
    })
  } finally {
    await rm(partial, { recursive: true, force: true })
  }
}

/** Builds the program that holds a pod's namespaces open, which takes a second. @throws what Go says, or that there is none */
export async function buildPause(target: string): Promise<void> {
  // The build runs outside the Go module, because Go would otherwise download the module's dependencies first.
  const env = { ...process.env, CGO_ENABLED: '0', GO111MODULE: 'off', GOFLAGS: '' }
  await $({ cwd: join(source, 'pause'), env, quiet: true })`go build -trimpath -ldflags ${'-s -w'} -o ${target} main.go`
}
