import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { deriveBuilds, deriveProject } from './derive.ts'
import { dropUnneeded } from './dropped.ts'
import { PROJECT_FIELDS, treatmentOf } from './fields.ts'
import { withHooksAsServices } from './hooks.ts'
import { isolationProblems } from './isolation.ts'
import { type ComposeModel, composeMembers } from './model.ts'
import { dataLayoutOf, planMounts } from './mounts.ts'
import { projectRefusal } from './problems.ts'

const sourceAt = (path: string) => ({ path, kind: path.endsWith('.sock') ? 'special' : 'folder' }) as const
const bind = (source: string, target = '/data') => ({ type: 'bind', source, target })

/** Treats a project as a start does. */
function copyOf(written: object) {
  const { model, dropped } = dropUnneeded(withHooksAsServices({ name: 'p', services: {}, ...written } as ComposeModel))
  const plan = planMounts(model, composeMembers(model), sourceAt)
  const volumes = Object.fromEntries(plan.volumes.map(({ key }) => [key, { Name: key, Mountpoint: `/v/${key}` }]))
  const copy = deriveProject(model, plan, { project: 'run', labels: { owner: '1' }, volumes })
  const problems = isolationProblems(model, { sourceAt, sockets: [] })
  return { model, plan, copy, dropped, problems, refusal: problems[0] && projectRefusal(problems) }
}

// The names in the schema of compose-go 2.18. test/containers/compose-fields.test.ts asks the installed Compose.
const SPECIFIED = {
  '': 'version name include services models networks volumes secrets configs jobs',
  'services.*': `annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs
    container_name cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset
    credential_spec depends_on deploy develop device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint
    env_file environment expose extends external_links extra_hosts gpus group_add healthcheck hostname image init ipc
    isolation label_file labels links logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit models
    network_mode networks oom_kill_disable oom_score_adj per_replica pid pids_limit platform ports post_start pre_start
    pre_stop privileged profiles provider pull_policy pull_refresh_after read_only restart runtime scale secrets
    security_opt shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits umask
    use_api_socket user userns_mode uts volumes volumes_from working_dir`,
  'services.*.build': `additional_contexts args cache_from cache_to context dockerfile dockerfile_inline entitlements
    extra_hosts isolation labels network no_cache no_cache_filter platforms privileged provenance pull sbom secrets
    shm_size ssh tags target ulimits`,
  'services.*.deploy':
    'endpoint_mode labels mode placement replicas resources restart_policy rollback_config update_config',
  'services.*.networks.*': `aliases driver_opts gw_priority interface_name ipv4_address ipv6_address link_local_ips
    mac_address priority use_service_name_alias`,
  'services.*.volumes': 'bind consistency image read_only source target tmpfs type volume',
  'services.*.volumes.bind': 'create_host_path propagation recursive selinux',
  'services.*.volumes.volume': 'labels nocopy subpath',
  'networks.*': 'attachable driver driver_opts enable_ipv4 enable_ipv6 external internal ipam labels name',
  'volumes.*': 'driver driver_opts external labels name',
  'secrets.*': 'driver driver_opts environment external file labels name template_driver',
  'configs.*': 'content environment external file labels name template_driver',
}

test.each(Object.entries(SPECIFIED))('each field of the specification in "%s" is classified', (path, names) => {
  let fields = PROJECT_FIELDS
  for (const key of path.split('.').filter(Boolean)) {
    const treatment = treatmentOf(fields, key)
    fields = treatment?.kind === 'nested' ? treatment.fields : {}
  }
  expect(names.split(/\s+/).filter(name => !treatmentOf(fields, name))).toEqual([])
})

const novel = { novel: '/home/me' }

test.each([
  [novel, 'the Compose project has `novel`'],
  [{ networks: { net: { ipam: novel } } }, 'has `networks.net.ipam.novel`'],
  [{ volumes: { data: novel } }, 'has `volumes.data.novel`'],
  [{ secrets: { key: novel } }, 'has `secrets.key.novel`'],
  [{ services: { a: novel } }, 'service a has `novel`'],
  [{ services: { a: { constructor: '/home/me' } } }, 'service a has `constructor`'],
  [{ services: { a: { deploy: { resources: novel } } } }, 'service a has `deploy.resources.novel`'],
  [{ services: { a: { scale: 0, build: novel } } }, 'service a has `build.novel`'],
  [{ services: { a: { volumes: [{ ...bind('/sys'), bind: novel }] } } }, 'service a has `volumes[0].bind.novel`'],
  [{ services: { a: { pre_start: [novel] } } }, 'service a has a `pre_start` hook that has `novel`'],
])('refuses the unknown field of %j by name, and never copies it', (written, message) => {
  const { refusal, copy, model } = copyOf(written)
  expect(refusal?.message).toContain(message)
  expect(JSON.stringify([copy, deriveBuilds(model)])).not.toContain('/home/me')
})

test('the printed file removes an unknown field', () => {
  const lines = copyOf({ ...novel, services: { a: { build: novel } } }).refusal!.detail.join('\n')
  expect(Object.keys(parse(lines, { logLevel: 'error' }))).toEqual(['novel', 'services'])
  expect(lines.match(/novel: !reset/g)).toHaveLength(2)
})

test('leaves out extensions, and unknown fields that Compose prints without a value', () => {
  const { problems, dropped, copy } = copyOf({ 'x-node': novel, services: { a: { later: {}, sooner: null } } })
  expect([problems, dropped]).toEqual([[], []])
  expect(JSON.stringify(copy)).not.toMatch(/x-node|later|sooner/)
})

test.each([
  [{ jobs: { reset: { volumes: [bind('/home/me')] } } }, /^`jobs` .* from the project$/],
  [{ services: { a: { models: { '/home/me': null } } } }, /^`models` .* from a$/],
  [{ services: { a: { build: { cache_to: ['type=local,dest=/home/me'] } } } }, /^`build.cache_to` .* from a$/],
  [{ volumes: { data: { driver_opts: { type: 'nfs', device: ':/home/me' } } } }, /from the volume data$/],
  [{ networks: { net: { driver_opts: { vrf: '/home/me' } } } }, /^`driver_opts.vrf: .* from the network net$/],
])('drops a field of %j with a note', (written, note) => {
  const { problems, dropped, copy, model } = copyOf(written)
  expect([problems, dropped]).toEqual([[], [expect.stringMatching(note)]])
  expect(JSON.stringify([copy, deriveBuilds(model)])).not.toContain('/home/me')
})

test.each(['cluster', 'npipe', 'novel'])('refuses a mount of the type %s', type => {
  const { refusal } = copyOf({ services: { a: { volumes: [{ type, source: 'theirs', target: '/m' }] } } })
  expect(refusal?.message).toContain(`a mount of the type \`${type}\` at /m`)
})

test("a hook gets private mounts: its service's, and its own", () => {
  const own = [
    bind('/home/me/data', '/again'),
    bind('/home/me/keys', '/k'),
    { type: 'volume', source: 'v', target: '/v' },
  ]
  const node = { volumes: [bind('/home/me/data')], pre_start: [{ command: ['reset'], volumes: own }] }
  const { copy, problems } = copyOf({ services: { node }, volumes: { v: { name: 'theirs', external: true } } })
  expect(problems).toEqual([])
  expect(JSON.stringify(copy)).not.toMatch(/\/home\/me|theirs/)
  const mounts = copy.services['node.pre_start1']!.volumes!.map(({ source, target }) => `${source}:${target}`)
  expect(mounts).toEqual(['data0:/data', 'data0:/again', 'data1:/k', 'data2:/v'])
  expect(Object.keys(copy.volumes!)).toEqual(['data0', 'data1', 'data2'])
})

test('hooks run once and in order, after what their service needs, with its image, variables and networks', () => {
  const depends_on = { db: { condition: 'service_healthy' } }
  const pre_start = [{ environment: { B: 'hook' } }, { image: 'other' }]
  const node = { scale: 2, depends_on, environment: { A: 'a', B: 'b' }, networks: { net: null }, pre_start }
  const { services } = copyOf({ services: { node, db: {} }, networks: { net: {} } }).copy
  const completed = { condition: 'service_completed_successfully' }
  expect(services).toMatchObject({
    'node.pre_start1': { image: 'p-node', labels: { owner: '1' }, environment: { A: 'a', B: 'hook' }, depends_on },
    'node.pre_start2': { image: 'other', depends_on: { 'node.pre_start1': completed } },
    node: { depends_on: { ...depends_on, 'node.pre_start2': completed } },
    'node.replica2': { depends_on: { 'node.pre_start2': completed } },
  })
  expect(Object.keys(services)).toHaveLength(5)
  expect(Object.keys(services['node.pre_start1']!.networks!)).toEqual(['net'])
})

test.each([
  [{ network_mode: 'host' }, 'has `network_mode: host`'],
  [{ volumes: [bind('/var/run/docker.sock')] }, "has the engine's socket"],
  [{ use_api_socket: true }, 'has `use_api_socket`'],
  [{ volumes_from: ['container:theirs'] }, 'has the volumes of `container:theirs`'],
  [{ ipc: 'container:theirs' }, 'shares memory'],
])('refuses %j in a hook, and names it only once if the hook inherits it', (fields, what) => {
  const { refusal } = copyOf({ services: { a: { pre_start: [fields] } } })
  expect(refusal?.message).toContain(`service a has a \`pre_start\` hook that ${what}`)
  expect(refusal?.fix).toBe('remove that from the hook')
  const inherited = copyOf({ services: { a: { ...fields, pre_start: [fields] } } })
  expect(inherited.refusal?.message).toContain(`the Compose service a ${what}`)
  expect(inherited.problems).toHaveLength(1)
})

test('a hook does not move the kept data of any service', () => {
  const layoutWith = (more: object) =>
    dataLayoutOf(copyOf({ services: { a: { volumes: [bind('/a')], ...more }, b: { volumes: [bind('/b')] } } }).plan)
  expect(layoutWith({ pre_start: [{ volumes: [bind('/c', '/c')] }] })).toEqual(layoutWith({}))
})
