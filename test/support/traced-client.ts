// A client's processes under the tracer, with the host that a sidecar gives them, and without a chain.
import { once } from 'node:events'
import { expect, onTestFinished } from 'vitest'
import type { FoundTracer } from '../../foundation/programs/native-program.ts'
import { readProgramCode } from '../../runtime/code/program.ts'
import type { CodeWatchOptions } from '../../runtime/host/code-watch.ts'
import { processHost } from '../../runtime/host/process-host.ts'
import { ProgramGroup } from '../../runtime/supervisor/program-group.ts'

/** The processes are killed when the test ends. `events` lists the holds and the releases of failpoints. */
export async function tracedClient({ tracer, ...config }: { tracer: FoundTracer } & Omit<CodeWatchOptions, 'read'>) {
  const errors: unknown[] = []
  const events: string[] = []
  const node = new ProgramGroup({ tracer, env: {}, write: text => errors.push(`${text}`) }, error => errors.push(error))
  const kill = async (): Promise<void> => {
    node.kill()
    await node.closed
  }
  onTestFinished(async () => {
    await kill()
    expect(errors).toEqual([])
  })
  const host = processHost({
    node,
    config,
    client: {
      isAlone: true,
      readCode: readProgramCode,
      onHold: (_, where) => events.push(`held ${where}`),
      onRelease: () => events.push('released'),
      onClock() {},
      shutDown() {},
    },
  })
  await host.startWatch()
  const start = (command: readonly string[], env = {}) => node.spawn(command, { cwd: config.dataDir, env })
  /** Runs a program to its end, which must be a success. */
  const run = async (command: readonly string[], env = {}): Promise<void> => {
    const child = start(command, env)
    for (const output of [child.stdout, child.stderr]) output.resume()
    expect(await once(child, 'exit')).toEqual([0, null])
  }
  return { node, host, events, start, run, kill }
}
