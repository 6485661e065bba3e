// What Trellis does with each field of the Compose specification. Only a field that these tables keep reaches the
// private copy of a project, because the specification grows, and a new field may lead to the user's data. Pure.
// Source of the names: schema/compose-spec.json of compose-go 2.18.

type Treatment =
  /** The copy has the user's value. */
  | { readonly kind: 'kept' }
  /** Trellis reads the value, and the copy has one of its own or none. */
  | { readonly kind: 'rewritten' }
  /** The copy does not need it: `compose config` has applied it, or `compose up` ignores it. */
  | { readonly kind: 'unneeded' }
  /** The copy works without it, and the user gets a note. */
  | { readonly kind: 'dropped'; readonly why: string }
  /** The project may depend on it, so Trellis does not start. `why` follows the name of the field. */
  | { readonly kind: 'refused'; readonly why: string }
  /** An object or a list of objects, whose fields have treatments of their own. */
  | { readonly kind: 'nested'; readonly fields: FieldTable }

/** The treatment of each field. `*` stands for all other keys, such as the names of services. */
export type FieldTable = Readonly<Record<string, Treatment>>

const all = (treatment: Treatment, names: string): FieldTable =>
  Object.fromEntries(names.split(/\s+/).map(name => [name, treatment]))
const kept = (names: string) => all({ kind: 'kept' }, names)
const rewritten = (names: string) => all({ kind: 'rewritten' }, names)
const unneeded = (names: string) => all({ kind: 'unneeded' }, names)
const dropped = (names: string, why: string) => all({ kind: 'dropped', why }, names)
const refused = (names: string, why: string) => all({ kind: 'refused', why }, names)
const nested = (fields: FieldTable): Treatment => ({ kind: 'nested', fields })
const byName = (fields: FieldTable): Treatment => nested({ '*': nested(fields) })

const GRANT = nested(kept('source target uid gid mode'))
const ULIMITS = byName(kept('soft hard'))
const DEVICE_REQUEST = nested(kept('capabilities count device_ids driver options'))
const DEVICE_RATE = nested(kept('path rate'))

/** mounts.ts replaces each mount that could change the user's data. This table is for the mounts that stay. */
export const MOUNT_FIELDS: FieldTable = {
  ...kept('type source target read_only consistency'),
  bind: nested(kept('propagation create_host_path recursive selinux')),
  volume: nested({ ...rewritten('nocopy subpath'), ...unneeded('labels') }),
  tmpfs: nested(kept('size mode')),
  image: nested(kept('subpath')),
}

const BUILD_FIELDS: FieldTable = {
  ...kept(`context dockerfile dockerfile_inline additional_contexts target args labels tags platforms pull cache_from
    no_cache no_cache_filter network extra_hosts ssh entitlements privileged isolation shm_size provenance sbom`),
  secrets: GRANT,
  ulimits: ULIMITS,
  ...dropped('cache_to', 'a build would write into your cache'),
}

const DEPLOY_FIELDS: FieldTable = {
  resources: nested({
    limits: nested(kept('cpus memory pids')),
    reservations: nested({ ...kept('cpus memory'), devices: DEVICE_REQUEST, ...unneeded('generic_resources') }),
  }),
  restart_policy: nested(kept('condition delay max_attempts window')),
  ...rewritten('replicas'),
  // Only Swarm reads these.
  ...unneeded('mode endpoint_mode labels placement rollback_config update_config'),
}

const MODELS_STAY = 'Compose would pull and configure models on your machine'

/** The fields of a service, and of a `pre_start` hook, which hooks.ts turns into a service. */
export const SERVICE_FIELDS: FieldTable = {
  // The program.
  ...kept(`command entrypoint environment working_dir user group_add umask init tty stdin_open stop_signal
    stop_grace_period restart annotations platform runtime isolation`),
  healthcheck: nested(kept('test disable interval timeout retries start_period start_interval')),
  depends_on: byName(kept('condition required restart')),
  build: nested(BUILD_FIELDS),
  deploy: nested(DEPLOY_FIELDS),
  ...rewritten('image pull_policy labels scale pre_start'),
  ...unneeded('env_file label_file extends profiles pull_refresh_after attach develop'),
  // Another logging driver could hide the log, or send it to the user's systems.
  ...rewritten('logging'),
  ...refused('post_start pre_stop', 'which Trellis would not run when it restarts the program'),
  ...refused('per_replica', 'but Trellis runs a hook once for all replicas'),
  ...refused('provider', 'which acts outside of the engine'),
  ...dropped('models', MODELS_STAY),

  // Its limits.
  ...kept(`cpus cpuset cpu_count cpu_percent cpu_shares cpu_quota cpu_period cpu_rt_period cpu_rt_runtime mem_limit
    mem_reservation mem_swappiness memswap_limit shm_size pids_limit oom_kill_disable oom_score_adj storage_opt`),
  ulimits: ULIMITS,
  blkio_config: nested({
    ...kept('weight'),
    ...all(DEVICE_RATE, 'device_read_bps device_read_iops device_write_bps device_write_iops'),
    weight_device: nested(kept('path weight')),
  }),

  // Its privileges. The copy is no sandbox, so it has those that the user has given.
  ...kept(`privileged cap_add cap_drop security_opt sysctls device_cgroup_rules cgroup cgroup_parent ipc uts
    userns_mode`),
  credential_spec: nested(kept('config file registry')),
  devices: nested(kept('source target permissions')),
  gpus: DEVICE_REQUEST,
  ...dropped('pid', 'faults could hit the processes of others'),
  ...refused('use_api_socket', "so it could change your containers through the engine's socket"),

  // Its files. Compose mounts configs and secrets read-only.
  ...kept('read_only tmpfs'),
  volumes: nested(MOUNT_FIELDS),
  configs: GRANT,
  secrets: GRANT,
  ...rewritten('volumes_from'),

  // Its network.
  ...kept('network_mode hostname domainname mac_address expose dns dns_opt dns_search extra_hosts'),
  networks: byName(
    kept(`aliases use_service_name_alias ipv4_address ipv6_address link_local_ips mac_address interface_name
      driver_opts priority gw_priority`),
  ),
  // Names and ports would collide with another copy, and links could lead to the user's own containers.
  ...rewritten('container_name ports links external_links'),
}

const bridgeOptions = (names: string): string => names.replace(/\S+/g, 'com.docker.network.$&')

const NETWORK_FIELDS: FieldTable = {
  ...kept('driver internal attachable enable_ipv4 enable_ipv6'),
  ipam: nested({ ...kept('driver options'), config: nested(kept('subnet ip_range gateway aux_addresses')) }),
  driver_opts: nested({
    ...kept(
      bridgeOptions(`driver.mtu container_iface_prefix enable_ipv6 bridge.enable_icc bridge.enable_ip_masquerade
        bridge.inhibit_ipv4`),
    ),
    // These are Podman's.
    ...kept('mtu isolate metric no_default_route'),
    ...unneeded(bridgeOptions('bridge.name bridge.host_binding_ipv4')),
    ...dropped('*', "it could tie the copy to your machine's network"),
  }),
  ...rewritten('name external labels'),
}

const FILE_FIELDS: FieldTable = {
  ...kept('name file environment content labels external'),
  ...refused('driver driver_opts template_driver', 'which only Swarm supports'),
}

export const PROJECT_FIELDS: FieldTable = {
  services: byName(SERVICE_FIELDS),
  networks: byName(NETWORK_FIELDS),
  volumes: byName(rewritten('name external labels driver driver_opts')),
  configs: byName(FILE_FIELDS),
  secrets: byName(FILE_FIELDS),
  ...rewritten('name'),
  ...unneeded('version include'),
  ...dropped('jobs', 'your engine would go on running them'),
  ...dropped('models', MODELS_STAY),
}

/** Returns the treatment of a field, or undefined if Trellis does not know it. */
export function treatmentOf(fields: FieldTable, name: string): Treatment | undefined {
  if (Object.hasOwn(fields, name)) return fields[name]
  // A field that begins with `x-` is an extension, which only anchors and other tools use.
  return fields['*'] ?? (name.startsWith('x-') ? { kind: 'unneeded' } : undefined)
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null

/** Returns the value with only the fields that the table keeps, at any depth. */
export function keptFields<T>(value: T, fields: FieldTable): T {
  if (Array.isArray(value)) return value.map(item => keptFields(item, fields)) as T
  if (!isObject(value)) return value
  const entries = Object.entries(value).flatMap(([name, inner]) => {
    const treatment = treatmentOf(fields, name)
    if (treatment?.kind === 'nested') return [[name, keptFields(inner, treatment.fields)]]
    return treatment?.kind === 'kept' ? [[name, inner]] : []
  })
  return Object.fromEntries(entries)
}

/** A field that the copy lacks, and of which the user must learn. */
export interface UnfitField {
  /** The keys that lead to the field. A number is a place in a list. */
  readonly path: readonly (string | number)[]
  readonly value: unknown
  readonly kind: 'dropped' | 'refused'
  readonly why: string
}

const UNKNOWN: Treatment = {
  kind: 'refused',
  why: 'which this version of Trellis does not know, and so cannot keep from your data',
}

/** Compose prints some fields that nobody has written, with such a value. */
const isEmpty = (value: unknown): boolean => value === null || (isObject(value) && Object.keys(value).length === 0)

/** Yields the fields of the value that are dropped or refused. A field that Trellis does not know is refused. */
export function* unfitFields(value: unknown, fields: FieldTable, at: UnfitField['path'] = []): Generator<UnfitField> {
  if (Array.isArray(value))
    for (const [index, item] of value.entries()) yield* unfitFields(item, fields, [...at, index])
  else if (isObject(value))
    for (const [name, inner] of Object.entries(value)) {
      const path = [...at, name]
      const treatment = treatmentOf(fields, name) ?? (isEmpty(inner) ? undefined : UNKNOWN)
      if (treatment?.kind === 'nested') yield* unfitFields(inner, treatment.fields, path)
      else if (treatment && 'why' in treatment && inner) yield { path, value: inner, ...treatment }
    }
}
