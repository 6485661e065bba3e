// Real container engines in network, mount and PID namespaces of their own. As with Docker on a Mac, a test cannot use their
// process ids or reach their containers' addresses, and they see none of its files outside one shared folder.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { $ } from 'zx'
import { packageFolder } from '../../foundation/package-folder.ts'
import { connectEngine, type Engine } from '../../local/containers/engine.ts'
import { installPrograms } from '../../tools/debian-programs.ts'
import { until } from '../cluster/until.ts'
import { cachedPackages } from '../support/cached-packages.ts'
import { makeCgroups, removeCgroups } from '../support/cgroups.ts'
import { condaPrograms } from '../support/conda-packages.ts'
import { type RunningRegistry, startOciRegistry } from '../support/registries.ts'

const MAX_START_MS = 90_000
const REGISTRY_PORT = 5000
const debianPrograms = {
  '/usr/sbin/dockerd': 'docker.io',
  '/usr/sbin/iptables': 'iptables',
  '/usr/sbin/runc': 'runc',
  '/usr/bin/podman': 'podman',
  '/usr/bin/newuidmap': 'uidmap',
  '/usr/bin/slirp4netns': 'slirp4netns',
  '/usr/bin/catatonit': 'catatonit',
  '/usr/lib/podman/netavark': 'netavark',
  '/usr/lib/podman/aardvark-dns': 'aardvark-dns',
}

/** Installs the engines, Compose, a registry and the parts of the images, once for this machine. `missing` says why that failed. */
export async function enginePrograms(log: (line: string) => void = console.error) {
  if (process.getuid?.() !== 0) return { missing: 'the container engines of the tests need root' }
  const problem = await installPrograms(debianPrograms, log).catch((error: Error) => error.message)
  if (problem) return { missing: problem }
  const debian = await cachedPackages(['docker-registry', 'busybox-static', 'musl'], log)
  if ('missing' in debian) return debian
  const conda = await condaPrograms(['docker-compose=5.5.1'], log)
  return 'missing' in conda ? conda : { debian: debian.folder, compose: join(conda.folder, 'docker-compose') }
}

/** The first process of the namespaces runs this in the engine's folder. It ends with its input, so it never outlives the test. */
const ISOLATE = `
  exec >log 2>&1
  read pid rest </proc/self/stat; echo $pid >pid; mount -t proc proc /proc
  hostname engine; ip link set lo up
  for hidden in "$1" /tmp /root /home /run; do mount -t tmpfs tmpfs "$hidden"; done`
const scripts = {
  docker: `
    echo {} >daemon.json; mkdir -p /etc/docker; mount -t tmpfs tmpfs /etc/docker
    dockerd --config-file daemon.json --data-root $PWD/data --cgroup-parent /$2 -H unix://$PWD/run/sock -H unix:///var/run/docker.sock &`,
  // The user gets what a current distribution gives it: subordinate ids, a tunnel device and a cgroup of version 2.
  podman: `
    echo nobody:200000:65536 >ids; mount --bind ids /etc/subuid; mount --bind ids /etc/subgid
    mkdir -p /dev/net; mount -t tmpfs tmpfs /dev/net; mknod -m 666 /dev/net/tun c 10 200
    umount -l /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; mkdir /sys/fs/cgroup/$2; echo 0 >/sys/fs/cgroup/$2/cgroup.procs
    mkdir -p data/.config/containers /run/user/65534
    printf '%s\\n' [containers] 'default_ulimits=[]' pids_limit=0 [engine] 'runtime="runc"' 'cgroup_manager="cgroupfs"' \\
      'events_logger="file"' [network] 'network_backend="netavark"' >data/.config/containers/containers.conf
    printf '%s\\n' [[registry]] 'location="127.0.0.1:${REGISTRY_PORT}"' insecure=true >data/.config/containers/registries.conf
    chown -R nobody:nogroup data run /run/user/65534 /sys/fs/cgroup/$2
    HOME=$PWD/data XDG_RUNTIME_DIR=/run/user/65534 STORAGE_DRIVER=overlay unshare --cgroup sh -ec '
      umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; mount --make-rshared /
      exec setpriv --reuid nobody --regid nogroup --clear-groups podman system service --time 0 unix://$PWD/run/sock' &`,
}

export interface TestEngine {
  readonly engine: Engine
  /** With these variables, Trellis, `docker` and `docker compose` use this engine and none of the user's settings. */
  readonly env: { readonly DOCKER_HOST: string; readonly DOCKER_CONFIG: string }
  /** The only folder that the engine sees too, at the same path. Compose projects with bind mounts belong in it. */
  readonly shared: string
  /** Starts a registry that only the engine reaches, and that demands `registryAccount`. */
  startRegistry(): Promise<RunningRegistry>
  /** Ends the engine, and removes all that it has stored. */
  stop(): Promise<void>
}

/** Starts Docker, or Podman as an unprivileged user. @throws Error if `enginePrograms` finds something missing */
export async function startEngine(kind: keyof typeof scripts = 'docker'): Promise<TestEngine> {
  const programs = await enginePrograms()
  if ('missing' in programs) throw new Error(programs.missing)
  const folder = mkdtempSync(`/var/tmp/trellis-${kind}-`)
  const read = (name: string) => readFileSync(join(folder, name), 'utf8').trim()
  chmodSync(folder, 0o755)
  for (const name of ['run', 'shared', 'config/cli-plugins']) mkdirSync(join(folder, name), { recursive: true })
  symlinkSync(programs.compose, join(folder, 'config/cli-plugins/docker-compose'))
  writeFileSync(join(folder, 'start.sh'), `${ISOLATE}${scripts[kind]}\ncat`)
  const cgroup = basename(folder)
  // Podman's script creates its cgroup itself, because its user must own it.
  if (kind === 'docker') await makeCgroups(cgroup)
  const namespaces = ['--net', '--mount', '--uts', '--pid', '--fork', '--kill-child']
  const child = spawn('unshare', [...namespaces, 'sh', '-e', 'start.sh', packageFolder(), cgroup], {
    cwd: folder,
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
    stdio: ['pipe', 'ignore', 'inherit'],
  })
  const ended = once(child, 'exit')
  const env = { DOCKER_HOST: `unix://${folder}/run/sock`, DOCKER_CONFIG: join(folder, 'config') }
  const registries: RunningRegistry[] = []
  const stop = async () => {
    for (const registry of registries) await registry.kill()
    child.stdin.end()
    // With cgroups of version 1, not even SIGKILL ends a paused container.
    await $({ quiet: true, nothrow: true })`echo THAWED | tee /sys/fs/cgroup/freezer/${cgroup}/*/freezer.state`
    await ended
    await removeCgroups(cgroup)
    await $`rm -rf ${folder}`
  }
  const engine = await until(`${kind} answers`, { withinMs: MAX_START_MS, describe: () => read('log') }, () =>
    connectEngine({ ...process.env, ...env }).catch(() => undefined),
  ).catch(error => stop().then(() => Promise.reject(error)))
  const startRegistry = async () => {
    const dockerRegistry = join(programs.debian, 'usr/bin/docker-registry')
    const prefix = ['nsenter', '--target', read('pid'), '--net']
    registries.push(await startOciRegistry({ dockerRegistry }, folder, { port: REGISTRY_PORT, prefix }))
    return registries.at(-1)!
  }
  return { engine, env, shared: join(folder, 'shared'), startRegistry, stop }
}

/** The full tier has time for only one engine. `ENGINE=podman` runs the tests of the engine and the agent in the other. */
export const chosenEngine: 'docker' | 'podman' = process.env.ENGINE === 'podman' ? 'podman' : 'docker'
