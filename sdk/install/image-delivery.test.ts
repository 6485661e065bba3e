import { describe, expect, test } from 'vitest'
import { type ClusterMachine, candidatePrograms, chooseDelivery, type DeliveryInput } from './image-delivery.ts'

const machine = (fields: Partial<ClusterMachine> = {}): ClusterMachine => ({
  name: 'node-1',
  providerId: '',
  runtime: 'containerd://2.1.4',
  version: 'v1.35.4',
  labels: {},
  isHere: false,
  ...fields,
})
const image = { reference: 'trellis-node:0.1.0', archive: '/tmp/node.tar' }
const only = (...names: string[]) => ({ programs: new Map(names.map(name => [name, `/usr/local/bin/${name}`])) })

function chosen(machines: readonly ClusterMachine[], input: Partial<DeliveryInput> = {}): string {
  const delivery = chooseDelivery({ machines, ...only(...candidatePrograms), asRoot: true, ...input })
  return 'problem' in delivery ? `${delivery.problem}; ${delivery.fix}` : delivery.commandFor(image)
}

const kind = machine({ providerId: 'kind://docker/dev/dev-control-plane' })
const k3s = { providerId: 'k3s://node-1', version: 'v1.35.4+k3s1' }

describe('loads an image', () => {
  test.each<[string, ClusterMachine, Partial<DeliveryInput>, string]>([
    ['into kind', kind, {}, 'kind load image-archive --name dev /tmp/node.tar'],
    [
      'into minikube',
      machine({ labels: { 'minikube.k8s.io/name': 'minikube' } }),
      {},
      'minikube -p minikube image load /tmp/node.tar',
    ],
    ['into k3d', machine({ ...k3s, name: 'k3d-my-dev-server-0' }), {}, 'k3d image import -c my-dev /tmp/node.tar'],
    [
      'into k3s on this machine',
      machine({ ...k3s, isHere: true }),
      {},
      'k3s ctr -n k8s.io images import /tmp/node.tar',
    ],
    [
      'into k3s that uses Docker',
      machine({ ...k3s, isHere: true, runtime: 'docker://28.1' }),
      {},
      'docker load -i /tmp/node.tar',
    ],
    [
      'into kind on Podman',
      machine({ providerId: 'kind://podman/dev/dev-control-plane' }),
      {},
      'KIND_EXPERIMENTAL_PROVIDER=podman kind load image-archive --name dev /tmp/node.tar',
    ],
    [
      'into Docker Desktop',
      machine({ name: 'docker-desktop', runtime: 'docker://28.1' }),
      { asRoot: false },
      'docker load -i /tmp/node.tar',
    ],
    [
      'into RKE2',
      machine({ isHere: true, version: 'v1.35.4+rke2r1' }),
      {},
      'ctr -a /run/k3s/containerd/containerd.sock -n k8s.io images import /tmp/node.tar',
    ],
    ['into k0s', machine({ isHere: true, version: 'v1.35.4+k0s' }), {}, 'k0s ctr images import /tmp/node.tar'],
    [
      'into MicroK8s',
      machine({ isHere: true, labels: { 'microk8s.io/cluster': 'true' } }),
      {},
      'microk8s ctr images import /tmp/node.tar',
    ],
    [
      'into containerd on this machine, as an ordinary user',
      machine({ isHere: true }),
      { asRoot: false },
      'sudo /usr/local/bin/ctr -n k8s.io images import /tmp/node.tar',
    ],
    [
      "with the user's command",
      machine(),
      { loadWith: 'ssh a ctr i import - <' },
      'ssh a ctr i import - < /tmp/node.tar',
    ],
  ])('%s', (_where, node, input, line) => expect(chosen([node], input)).toBe(line))

  test('into k3d with a node that was added under another name', () => {
    const nodes = ['k3d-added-0', 'k3d-dev-server-0'].map(name => machine({ ...k3s, name }))
    expect(chosen(nodes)).toBe('k3d image import -c dev /tmp/node.tar')
  })
})

describe('pushes an image', () => {
  test.each<[string, Partial<DeliveryInput>, string]>([
    [
      'with skopeo',
      { registry: 'registry.example.com/team' },
      'skopeo copy docker-archive:/tmp/node.tar docker://registry.example.com/team/trellis-node:0.1.0',
    ],
    [
      'to a registry on this machine',
      { registry: 'localhost:5000' },
      'skopeo copy --dest-tls-verify=false docker-archive:/tmp/node.tar docker://localhost:5000/trellis-node:0.1.0',
    ],
    [
      'with Docker',
      { registry: 'ghcr.io/me', ...only('docker') },
      'docker load -i /tmp/node.tar && docker tag trellis-node:0.1.0 ghcr.io/me/trellis-node:0.1.0 && docker push ghcr.io/me/trellis-node:0.1.0',
    ],
  ])('%s', (_how, input, line) => expect(chosen([kind], input)).toBe(line))

  test.each([
    ['localhost:5000', false],
    ['k3d-registry.localhost:5000', false],
    ['localhost.example.com', true],
  ])('with Podman to %s, checking its certificate: %s', (registry, checks) => {
    expect(chosen([kind], { registry, ...only('podman') }).includes('push --tls-verify=false')).toBe(!checks)
  })
})

describe('says what to do', () => {
  test.each<[string, ClusterMachine[], Partial<DeliveryInput>, RegExp]>([
    [
      'when the program of the cluster is missing',
      [kind],
      only('docker'),
      /kind, which is not in PATH; install kind, or push/,
    ],
    ['when a node is another machine', [machine({ isHere: true }), machine({ name: 'b' })], {}, /node b, .*--registry/],
    ['for other runtimes', [machine({ isHere: true, runtime: 'cri-o://1.35' })], {}, /cri-o:\/\/1.35 .*--load-with/],
    ['when nothing can push', [kind], { registry: 'ghcr.io/me', ...only('kind') }, /install skopeo/],
    ['when the cluster has no nodes', [], {}, /no nodes/],
  ])('%s', (_when, machines, input, text) => expect(chosen(machines, input)).toMatch(text))
})
