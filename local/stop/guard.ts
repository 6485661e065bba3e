// The *guard* ends the nodes of a testnet supervisor that is killed, where they have no namespaces that end with it.
// It is an idle shell until the kernel closes its pipe from the testnet supervisor, and only then starts Trellis.

import { spawn } from 'node:child_process'
import { resolve } from 'node:path'
import { isAlive } from '../state/process-identity.ts'
import { readRecord } from '../state/record.ts'
import { endOrphans } from './orphans.ts'

/** With these words and the testnet's folder, the program of the testnet supervisor must call `serveGuard`. */
const GUARD_WORDS = ['supervise', '--orphans']

/** Starts the guard of this process, and returns the function that ends it. */
export function startGuard(folder: string): () => Promise<void> {
  const command = [process.execPath, resolve(process.argv[1] ?? ''), ...GUARD_WORDS, folder]
  // In a session of its own, the guard survives a signal to the whole group of this process.
  const guard = spawn('/bin/sh', ['-c', 'read -r _; exec "$@"', 'trellis-guard', ...command], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
  })
  const ended = new Promise(done => guard.once('exit', done).on('error', done))
  return async () => {
    guard.kill('SIGKILL')
    await ended
  }
}

/** The main function of the guard. It resolves with the exit code. */
export async function serveGuard(folder: string): Promise<number> {
  const record = readRecord(folder)
  // If the testnet runs again, `up` has ended the orphans.
  if (!isAlive(record?.supervisor ?? null)) await endOrphans({ folder, record }, console.error)
  return 0
}
