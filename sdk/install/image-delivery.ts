// Decides how images get into a cluster. They are pushed to a registry, or loaded into its machines by the tool that
// created the cluster.
import { shellLine } from '../../foundation/text/command-line.ts'

export interface Image {
  /** This is a name such as `trellis-node:0.1.0`. */
  readonly reference: string
  /**
   * This is a file that `docker load` accepts. It need not be an OCI archive: those from Podman or an older Docker are
   * not.
   */
  readonly archive: string
}

/** A Kubernetes node. */
export interface ClusterMachine {
  readonly name: string
  /** This is `spec.providerID`, or empty. */
  readonly providerId: string
  /** This is the container runtime, such as `containerd://2.1.4`. */
  readonly runtime: string
  /** This is the kubelet's version, such as `v1.35.4+k3s1`. */
  readonly version: string
  readonly labels: Readonly<Record<string, string>>
  /** Whether it is the machine on which the command runs. */
  readonly isHere: boolean
}

export interface DeliveryInput {
  readonly machines: readonly ClusterMachine[]
  /** Holds the `candidatePrograms` that are in PATH, each with its file. */
  readonly programs: ReadonlyMap<string, string>
  readonly asRoot: boolean
  /** The images are pushed to this `HOST/PATH`. */
  readonly registry?: string | undefined
  /** This command of the user loads an archive, whose path is appended to it. */
  readonly loadWith?: string | undefined
}

/** `commandFor` returns a shell line that delivers one image. */
export type Delivery =
  | { readonly to: string; readonly commandFor: (image: Image) => string }
  | { readonly problem: string; readonly fix: string }

export const candidatePrograms = [
  'kind',
  'minikube',
  'k3d',
  'k3s',
  'k0s',
  'microk8s',
  'ctr',
  'skopeo',
  'docker',
  'podman',
] as const
type Program = (typeof candidatePrograms)[number]

/** A command that loads an archive, whose path is appended to it. */
interface Loader {
  readonly to: string
  readonly command: readonly [Program, ...string[]]
  /** These are variables for the command's environment, as `NAME=value`. */
  readonly variables?: readonly string[]
  readonly needsRoot?: boolean
}

/** Returns how to deliver the images: by the user's option, or else with the tool that fits the cluster's machines. */
export function chooseDelivery({ machines, programs, asRoot, registry, loadWith }: DeliveryInput): Delivery {
  if (registry !== undefined) return push(registry, programs)
  if (loadWith !== undefined)
    return { to: 'the cluster', commandFor: ({ archive }) => `${loadWith} ${shellLine(archive)}` }

  const [first] = machines
  if (!first) return { problem: 'the cluster has no nodes', fix: 'add one' }
  const elsewhere = machines.find(({ isHere }) => !isHere)
  const loader = machines.map(clusterLoader).find(found => found) ?? (elsewhere ? undefined : runtimeLoader(first))
  if (!loader) {
    const place = elsewhere
      ? `node ${elsewhere.name}, which is another machine`
      : `${first.runtime || 'the runtime'} of node ${first.name}`
    return { problem: `images cannot be loaded into ${place}`, fix: OTHER_WAYS }
  }
  const { to, command, variables = [], needsRoot = false } = loader
  const [program, ...words] = command
  const path = programs.get(program)
  if (path === undefined)
    return {
      problem: `images are loaded into ${to} with ${program}, which is not in PATH`,
      fix: `install ${program}, or ${OTHER_WAYS}`,
    }
  // sudo has a PATH of its own, on Red Hat's systems without /usr/local/bin (k3s-io/k3s#10175).
  const start = needsRoot && !asRoot ? ['sudo', path] : [program]
  return { to, commandFor: ({ archive }) => shellLine(...variables, ...start, ...words, archive) }
}

/** These nodes belong to desktop programs, in which one Docker runs both the user's containers and the pods. */
const desktopNodes = new Set(['docker-desktop', 'orbstack', 'colima', 'lima-rancher-desktop'])

/** Returns the loader for clusters whose nodes are containers or virtual machines. */
function clusterLoader({ name, providerId, labels, runtime }: ClusterMachine): Loader | undefined {
  const [, provider, kind] = /^kind:\/\/([^/]*)\/([^/]+)\//.exec(providerId) ?? []
  if (kind)
    return {
      to: `kind cluster ${kind}`,
      command: ['kind', 'load', 'image-archive', '--name', kind],
      // Without it, kind looks for the cluster in Docker whenever Docker is installed.
      variables: provider === 'podman' ? ['KIND_EXPERIMENTAL_PROVIDER=podman'] : [],
    }
  const minikube = labels['minikube.k8s.io/name']
  if (minikube) return { to: `minikube ${minikube}`, command: ['minikube', '-p', minikube, 'image', 'load'] }
  const k3d = /^k3d-(.+)-(server|agent)-\d+$/.exec(name)?.[1]
  if (k3d) return { to: `k3d cluster ${k3d}`, command: ['k3d', 'image', 'import', '-c', k3d] }
  if (desktopNodes.has(name) && runtime.startsWith('docker://')) return { to: name, command: ['docker', 'load', '-i'] }
  return undefined
}

/**
 * Returns the loader for a node that is this machine. Some distributions bring their own containerd, which a plain
 * `ctr` does not reach.
 */
function runtimeLoader({ name, version, labels, runtime }: ClusterMachine): Loader | undefined {
  if (runtime.startsWith('docker://'))
    return { to: `Docker of ${name}`, command: ['docker', 'load', '-i'], needsRoot: true }
  if (!runtime.startsWith('containerd://')) return undefined
  const importWith = (...ctr: Loader['command']): Loader => ({
    to: `containerd of ${name}`,
    command: [...ctr, 'images', 'import'],
    needsRoot: true,
  })
  if (version.includes('+k3s')) return importWith('k3s', 'ctr', '-n', 'k8s.io')
  if (version.includes('+rke2')) return importWith('ctr', '-a', '/run/k3s/containerd/containerd.sock', '-n', 'k8s.io')
  if (version.includes('+k0s')) return importWith('k0s', 'ctr')
  if (labels['microk8s.io/cluster']) return importWith('microk8s', 'ctr')
  return importWith('ctr', '-n', 'k8s.io')
}

const OTHER_WAYS =
  'push the images with --registry HOST/PATH, or name a command that loads an archive with --load-with COMMAND'

/** Returns the delivery to a registry, with skopeo, Docker or Podman. */
function push(registry: string, programs: DeliveryInput['programs']): Delivery {
  const to = `registry ${registry}`
  const target = ({ reference }: Image): string => `${registry}/${reference}`
  // A registry on this machine usually has no certificate. Only Docker assumes that by itself.
  const isLocal = /^(([\w.-]+\.)?localhost|127\.0\.0\.1)([:/]|$)/.test(registry)
  if (programs.has('skopeo')) {
    const options = isLocal ? ['--dest-tls-verify=false'] : []
    const commandFor = (image: Image) =>
      shellLine('skopeo', 'copy', ...options, `docker-archive:${image.archive}`, `docker://${target(image)}`)
    return { to, commandFor }
  }
  const program = ['docker', 'podman'].find(name => programs.has(name))
  if (!program)
    return { problem: 'no program that can push images is in PATH', fix: 'install skopeo, Docker or Podman' }
  const commandFor = (image: Image): string =>
    [
      shellLine(program, 'load', '-i', image.archive),
      shellLine(program, 'tag', image.reference, target(image)),
      shellLine(program, 'push', ...(isLocal && program === 'podman' ? ['--tls-verify=false'] : []), target(image)),
    ].join(' && ')
  return { to, commandFor }
}
