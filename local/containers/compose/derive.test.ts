import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import { testnetSchema } from '../../../api/testnet/testnet.ts'
import { expand } from '../../../testnet/expand.ts'
import { deriveProject } from './derive.ts'
import { dropUnneeded } from './dropped.ts'
import { isolationProblems } from './isolation.ts'
import { type ComposeModel, composeMembers, parseComposeModel, printComposeModel } from './model.ts'
import { type BindSource, dataLayoutOf, movedData, namedDataPaths, planMounts, writablePaths } from './mounts.ts'
import { projectRefusal } from './problems.ts'
import { withComposeMembers } from './resolve.ts'
import { effectiveProcess } from './supervised-service.ts'

type Services = ComposeModel['services']
const kinds: Record<string, BindSource['kind']> = { json: 'file', sock: 'special', none: 'missing' }
const sourceAt = (path: string): BindSource => ({ path, kind: kinds[path.split('.')[1]!] ?? 'folder' })
const mounting = (mount: string) => {
  const [source = '', mode] = mount.split(':')
  return { volumes: [{ type: source[0] === '/' ? 'bind' : 'volume', source, target: '/m', read_only: mode === 'ro' }] }
}
const volumes = {
  theirs: { name: 'prod', external: true },
  bound: { driver_opts: { type: 'none', o: 'bind', device: '/p' } },
}

function planOf(services: Services) {
  const model = { name: 'p', services, volumes, networks: { net: { name: 'theirs', external: true } } }
  const members = composeMembers(model)
  return { model, members, plan: planMounts(model, members, sourceAt) }
}

test.each([
  // The mounts of two services, what takes their place, what is copied, and which of them share their files.
  ['/p /p', 'data0 data0', '/p', 'a b'],
  ['/p/n /p/n2', 'data0 data1', '/p/n /p/n2', ''],
  ['/p/n /p', 'data0/n data0', '/p', 'a b'],
  ['/p/a.json:ro /p', 'data0/a.json data0', '/p', ''],
  ['/p:ro /p/n', 'data0 data0/n', '/p', ''],
  ['/p/a.json /q:ro', 'data0/a.json /q', '/p/a.json', ''],
  ['/p.none:ro /:ro', 'data0 /', '/p.none', ''],
  ['/p/a.sock /sys', '/p/a.sock /sys', '', ''],
  ['/var/lib/docker/volumes/v /var/lib/docker', 'data0 /var/lib/docker', '/var/lib/docker/volumes/v', ''],
  ['/run/user/1/p /run/udev', 'data0 /run/udev', '/run/user/1/p', ''],
  ['named named:ro', 'data0 data0', '', ''],
  ['theirs named', 'data0 data1', 'prod', ''],
  ['bound /p/n', 'data0 data0/n', '/p', 'a b'],
])('the mounts %s become %s', (given, places, copies, sharing) => {
  const [a, b] = given.split(' ').map(mounting)
  const { members, plan } = planOf({ a: a!, b: b! })
  expect(
    [
      [...plan.mounts.values()].flat().map(({ place, source }) => place ?? source),
      plan.volumes.flatMap(({ from }) => from?.path ?? []),
      members.filter(member => writablePaths(plan, member).sharedPaths.length > 0).map(({ name }) => name),
    ].map(words => words.join(' ')),
  ).toEqual([places, copies, sharing])
})

test('no wipe reaches a mount that is no copy', () => {
  const inner = { type: 'bind', source: '/run/app', target: '/m/run' }
  const { plan, members } = planOf({ a: { volumes: [...mounting('named').volumes, inner] } })
  expect(writablePaths(plan, members[0]!)).toEqual({ dataPaths: ['/m'], sharedPaths: ['/m/run'] })
  expect(() => writablePaths(plan, members[0]!, ['/m/run/{name}'])).toThrow('in /run/app')
})

test('the derived project has nothing that another copy could have too, and keeps all host names', () => {
  const { model, plan } = planOf({
    a: { container_name: 'first', ports: [{ target: 1 }], networks: { net: null }, ...mounting('theirs') },
    b: { scale: 2, volumes_from: ['a:ro'], networks: { net: { aliases: ['pool'] } } },
    c: { depends_on: { b: { condition: 'service_healthy' } } },
  })
  const derived = deriveProject(model, plan, { project: 'run', labels: { o: '1' }, volumes: { data0: { Name: 'v' } } })
  expect(JSON.stringify(derived)).not.toMatch(/theirs|prod|container_name|ports|scale/)
  expect(derived.services).toMatchObject({
    a: { image: 'p-a', labels: { o: '1' }, networks: { net: { aliases: ['a', 'first'] } } },
    'b.replica2': {
      volumes: [{ source: 'data0', read_only: true }],
      networks: { net: { aliases: ['pool', 'b', 'p-b-2'] } },
    },
    c: { depends_on: { b: {}, 'b.replica2': { condition: 'service_healthy' } } },
  })
})

test('the derived project has no link to a service that is turned off', () => {
  const { model, plan } = planOf({ a: { links: ['off', 'off:alias', 'b:db'] }, b: {}, off: { scale: 0 } })
  const derived = deriveProject(model, plan, { project: 'run', labels: {}, volumes: {} })
  expect(derived.services.a?.links).toEqual(['b:db'])
})

test('only setup services reach the outside, unless the user allows it for all', () => {
  const networks = { net: null }
  const depends_on = { setup: { condition: 'service_completed_successfully' } }
  const { model, plan } = planOf({ a: { networks, depends_on }, setup: { networks } })
  const reaching = (connectOutside: boolean) => {
    const derived = deriveProject(model, plan, { project: 'run', labels: {}, volumes: {}, connectOutside })
    const isOpen = (name: string) => !Object.hasOwn(derived.networks![name]!, 'internal')
    return Object.keys(derived.services).filter(key => Object.keys(derived.services[key]!.networks!).some(isOpen))
  }
  expect([reaching(false), reaching(true)]).toEqual([['setup'], ['a', 'setup']])
})

test('a dollar sign is single in the model and double for Compose', () => {
  const json = '{"name":"$$A $$$$"}'
  expect([parseComposeModel(json).name, printComposeModel(parseComposeModel(json))]).toEqual(['$A $$', json])
})

test.each([
  [{}, { command: ['entry', 'cmd'], stopSignal: 'SIGINT' }],
  [{ command: ['c'] }, { command: ['entry', 'c'] }],
  [{ entrypoint: ['e'] }, { command: ['e'] }],
  [{ entrypoint: [], command: ['c'] }, { command: ['c'] }],
  [{ entrypoint: [''], command: ['c', ''] }, { command: ['c', ''] }],
  [{ stop_signal: 'quit' }, { stopSignal: 'SIGQUIT' }],
])('the process of %j', (service, expected) => {
  expect(effectiveProcess(service, { Entrypoint: ['entry'], Cmd: ['cmd'], StopSignal: '2' })).toMatchObject(expected)
})

const resolved = (services: Services, nodes = ['a']) => resolvedTestnet(services, nodes).spec

function resolvedTestnet(services: Services, nodes: readonly string[], dataPaths?: object) {
  const group = {
    name: 'all',
    role: 'validator',
    containers: { services: nodes, port: 1, dataPaths },
    client: { exec: { api: 'cometbft' } },
  }
  const spec = {
    compose: { files: ['c'] },
    chain: { protocol: 'exec' },
    groups: [group],
  }
  const testnet = testnetSchema.parse({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 't' }, spec })
  return withComposeMembers(testnet, { name: 'p', services }, { sourceAt, sockets: [] })
}

test.each([
  ['10s', undefined],
  ['1m1.5s', '61.5s'],
  ['1h', '240s'],
])('a grace period of %s gives the nodes the `stopTimeout` %s', (stop_grace_period, stopTimeout) => {
  expect(resolved({ a: { stop_grace_period } }).groups[0]!.client!.exec!.stopTimeout).toBe(stopTimeout)
})

test('finds the nodes, and which other services they need', () => {
  const depends_on = { setup: { condition: 'service_completed_successfully' }, db: { condition: 'service_started' } }
  const node = { scale: 2, depends_on, command: ['all', '--engine=http://el:8551'] }
  const others = { setup: {}, db: { restart: 'always' }, geth: { hostname: 'el' }, all: {} }
  const { groups, compose } = resolved({ 'My_Node.a': node, ...others }, ['My_Node.a'])
  const names = ['my-node-a-1', 'my-node-a-2']
  expect(groups[0]!.nodes!.map(({ name }) => name)).toEqual(names)
  expect(compose!.others).toMatchObject([
    { name: 'all-2', neededBy: [], mayFinish: true },
    { name: 'db', neededBy: names, mayFinish: false },
    { name: 'geth', neededBy: names },
  ])
})

test.each<[Services, string, string[]?]>([
  [{ b: {} }, 'keeps no service a running'],
  [{ a: { network_mode: 'host' } }, 'those of the whole machine'],
  [{ a: { network_mode: 'container:db' } }, 'a network of your own containers'],
  [{ a: { pre_stop: [{ command: 'flush' }] } }, 'has `pre_stop`'],
  [{ a: { stop_signal: 'SIGWINCH' } }, 'cannot send'],
  [{ a: { volumes_from: ['container:x'] } }, 'no part of the project'],
  [{ a: { ipc: 'container:x' } }, 'shares memory with `container:x`'],
  [{ a: {}, b: { network_mode: 'service:a' } }, 'no fault could part them', ['a', 'b']],
  [{ a: { command: ['host.docker.internal:9'], ports: [{ target: 1, published: '9' }] } }, 'publishes no ports'],
])('refuses %j', (services, why, nodes) => {
  expect(() => resolved(services, nodes)).toThrow(why)
})

test.each([
  ['the same mounts in another folder', '/q/a /q/b', []],
  ['a mount that is now shared', '/p/a /p/a', ['b:/m']],
  ['a mount that is now a part of another', '/p/a /p', ['a:/m', 'b:/m']],
])('kept data are compared with %s', (_, mounts, moved) => {
  const layoutOf = (words: string) => {
    const [a = {}, b = {}] = words.split(' ').map(mounting)
    return dataLayoutOf(planOf({ a, b }).plan)
  }
  expect(movedData(layoutOf('/p/a /p/b'), layoutOf(mounts))).toEqual(moved)
})

test('drops what ties services to the machine, with one note for each setting', () => {
  const services = { a: { pid: 'host' }, b: { pid: 'host', network_mode: 'bridge' }, c: { network_mode: 'none' } }
  const { model, dropped } = dropUnneeded({ name: 'p', services })
  const copy = deriveProject(model, planOf(model.services).plan, { project: 'run', labels: {}, volumes: {} })
  expect(JSON.stringify(copy)).not.toMatch(/pid|bridge/)
  expect(copy).toMatchObject({
    services: { b: { networks: { default: {} } }, c: services.c },
    networks: { default: {} },
  })
  expect(dropped).toEqual([
    expect.stringMatching(/^`pid: host` .* from a, b$/),
    expect.stringMatching(/^`network_mode: bridge` .* from b$/),
  ])
})

test('each node can have its own folder of a shared volume, by its name or that of its service', () => {
  const services = { Node_1: mounting('all'), Node_2: mounting('all'), Node_3: mounting('all') }
  const names = Object.keys(services)
  const { groups } = resolvedTestnet(services, names, { 'node-1': ['/m/x'], Node_2: ['/m/y'] }).spec
  const { members } = planOf(services)
  expect(groups.flatMap(group => members.map(member => namedDataPaths(group, member)))).toEqual([
    ['/m/x'],
    ['/m/y'],
    [],
  ])
  expect(groups[0]?.nodes?.map(({ sharedPath }) => sharedPath)).toEqual([undefined, undefined, '/m'])
  expect(() => resolvedTestnet(services, names, { node1: ['/m/x'] })).toThrow('the group has no node node1')
})

test('names all problems in one error', () => {
  const services = {
    a: { provider: {}, pre_stop: [{}] },
    b: { post_start: [{}], scale: 2 },
    c: { network_mode: 'service:a' },
  }
  expect(() => resolved(services, ['a', 'c', 'd'])).toThrow(
    /5 problems:\n.* a has `provider.*\n.* a has `pre_stop.*\n.* b has `post_start.*\n.*no service d .*\n.* c shares/,
  )
})

test.each([
  ['/var/run/docker.sock:ro', true],
  ['/var/run', true],
  ['/run/:ro', true],
  ['/var:ro', true],
  ['/:ro', true],
  ['/run/podman', true],
  ['/run/user/1000:ro', true],
  ['/run/containerd/containerd.sock', true],
  ['/home/me/engine/api.sock', true],
  ['/home/me:ro', true],
  ['/p/link:ro', true],
  ['boundRun', true],
  // A writable folder is copied.
  ['/home/me', false],
  ['/home/me/eng:ro', false],
  ['/run/udev', false],
  ['/p/signer.sock', false],
])("the mount %s has the engine's socket: %s", (mount, hasSocket) => {
  const boundRun = { driver_opts: { o: 'bind', device: '/var/run' } }
  const model = { name: 'p', services: { a: mounting(mount) }, volumes: { boundRun } }
  const machine = {
    sourceAt: (path: string) => sourceAt(path.replace('/p/link', '/run')),
    sockets: ['/home/me/engine/api.sock'],
  }
  expect(isolationProblems(model, machine).some(({ what }) => what.includes("the engine's socket"))).toBe(hasSocket)
})

/** Returns the file that the refusal of these services prints. */
function overrideFor(services: Services) {
  const problems = isolationProblems(planOf(services).model, { sourceAt, sockets: [] })
  return parse(projectRefusal(problems).detail.join('\n'), { logLevel: 'error' })
}

test('the printed file replaces each refused mount of a service', () => {
  const targets = ['/', '/var/run', '/run/docker.sock']
  const volumes = targets.map(target => ({ type: 'bind', source: target, target, read_only: true }))
  expect(overrideFor({ a: { volumes, scale: 2 } })).toEqual({
    services: { a: { volumes: targets.map(target => ({ type: 'tmpfs', target })) } },
  })
})

test.each([
  ['10.5.0.5 10.5.0.6', '10.5.0.0/24'],
  ['10.5.0.5 10.5.1.5', '10.5.0.0/23'],
  ['172.20.9.2 172.20.3.2 172.20.4.2', '172.20.0.0/20'],
])('the printed file gives the fixed addresses %s the subnet %s', (addresses, subnet) => {
  const services = addresses.split(' ').map((ipv4_address, at) => [`s${at}`, { networks: { net: { ipv4_address } } }])
  expect(overrideFor(Object.fromEntries(services)).networks.net.ipam.config).toEqual([{ subnet }])
})

test('the printed file removes a fixed IPv6 address in an external network', () => {
  const { services } = overrideFor({ a: { networks: { net: { ipv6_address: 'fd00::5' } } } })
  expect(services).toHaveProperty('a.networks.net.ipv6_address')
})

test.each([
  [{ OWN: '1' }, ['time zone', 'cores'], ['TZ', 'TRELLIS_ONE_CORE', 'GOMAXPROCS']],
  [{ TZ: 'UTC' }, ['cores'], ['TRELLIS_ONE_CORE', 'GOMAXPROCS']],
  [{ GOMAXPROCS: '4' }, ['time zone'], ['TZ']],
])('a service with the variables %j gets only the differences %j', (environment, differences, variables) => {
  const testnet = resolvedTestnet({ a: {}, b: { environment } }, ['a', 'b'])
  const chaos = testnetSchema.shape.spec.shape.chaos.parse({ differences: ['timeZone', 'cores'] })
  const [, node] = expand({ ...testnet, spec: { ...testnet.spec, chaos } }).nodes
  expect(Object.keys(node?.differences ?? {})).toEqual(differences)
  expect(Object.keys(node?.client?.settings.env ?? {})).toEqual(variables)
})
