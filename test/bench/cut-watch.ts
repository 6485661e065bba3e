// Measures when a kernel begins and stops refusing packets to a peer, by sending datagrams to that peer repeatedly.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { $ } from 'zx'

const EVERY_SECONDS = 0.002
/** The discard port. Nothing listens on it. */
const PORT = 9
/**
 * This script prints when the kernel first refuses a datagram, and when it lets one through again. It uses only
 * built-in commands of the shell.
 */
const SENDER = `
  exec 3>/dev/udp/$0/${PORT} 4<> <(:) 2>/dev/null
  echo begun
  while printf x >&3; do read -rt ${EVERY_SECONDS} -u 4; done
  echo $EPOCHREALTIME
  until printf x >&3; do read -rt ${EVERY_SECONDS} -u 4; done
  echo $EPOCHREALTIME`
/**
 * Without these rules, the peer's machine would reject a datagram, and the next send would fail as if there were a cut.
 */
const QUIET = [
  'add table inet bench_quiet',
  'flush table inet bench_quiet',
  'add chain inet bench_quiet in { type filter hook input priority 0; policy accept; }',
  `add rule inet bench_quiet in udp dport ${PORT} drop`,
].join('; ')

export interface CutWatch {
  /** Milliseconds since the epoch when a packet was first refused; undefined until then. */
  cutAt: number | undefined
  /** This is the time at which a packet was first let through again. */
  openAt: number | undefined
  close(): void
}

/**
 * Makes a network namespace accept these datagrams silently from now on. `inside` is the prefix that runs a command
 * there.
 */
export async function takeInSilence(inside: readonly string[]): Promise<void> {
  await $({ quiet: true })`${inside} nft ${QUIET}`
}

/** Watches the path from the namespace that `inside` enters to an address that `takeInSilence` has prepared. */
export async function watchCut(inside: readonly string[], address: string): Promise<CutWatch> {
  const [program = '', ...args] = [...inside, 'bash', '-c', SENDER, address]
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  const watch: CutWatch = { cutAt: undefined, openAt: undefined, close: () => child.kill('SIGKILL') }
  const begun = Promise.withResolvers<void>()
  child.on('error', begun.reject)
  createInterface({ input: child.stdout }).on('line', line => {
    if (line === 'begun') begun.resolve()
    else if (watch.cutAt === undefined) watch.cutAt = Number(line) * 1_000
    else watch.openAt = Number(line) * 1_000
  })
  await begun.promise
  return watch
}
