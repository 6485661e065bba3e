// The process of the net agent on a machine of the cluster (README.md). Logs one JSON line for each event on stdout.
// Exit codes: 0 after SIGTERM or SIGINT, 3 for wrong arguments or an unsuitable environment, 1 for a defect.

import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { NATIVE_PROGRAM } from '../../foundation/programs/native-program.ts'
import { startMachineLine } from '../../runtime/network/delay-line/pod-delays.ts'
import { isNetem, tryPrimitives } from '../../runtime/network/preflight.ts'
import { startServer } from '../../runtime/network/server.ts'
import { Log } from '../../runtime/observe/log.ts'
import { Api } from '../runtime/api.ts'
import { credentials } from '../runtime/credentials.ts'
import { StartError } from '../runtime/start-error.ts'
import { AgentAdmission } from './admission.ts'
import { ServedPods } from './served-pods.ts'

const USAGE = 'usage: node agent.js --machine NODE_NAME --state FOLDER --port PORT'

const log = new Log({ write: line => process.stdout.write(line) })

function fail(error: unknown): never {
  const outside = error instanceof StartError || (error instanceof Error && 'syscall' in error)
  if (outside) log.error('cannot run', { error: (error as Error).message })
  else log.error('defect', { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
  process.exit(outside ? 3 : 1)
}

function options() {
  const text = { type: 'string' } as const
  try {
    const { machine, state, port = '' } = parseArgs({ options: { machine: text, state: text, port: text } }).values
    if (machine && state && /^\d{1,5}$/.test(port)) return { machine, state, port: Number(port) }
  } catch (error) {
    throw new StartError(`${(error as Error).message}; ${USAGE}`)
  }
  throw new StartError(USAGE)
}

async function main(): Promise<void> {
  const { machine, state, port } = options()
  // A net agent that gets SIGTERM while it starts still cleans up after its predecessor.
  const stopped = new Promise(resolve => process.on('SIGTERM', resolve).on('SIGINT', resolve))
  const admission = new AgentAdmission(new Api(credentials(), { userAgent: 'trellis-agent' }), machine)
  // All pods share the kernel, so the net agent can test the kernel's features in its own network namespace.
  const primitives = await tryPrimitives()
  const line = primitives.some(primitive => isNetem(primitive) && !primitive.present)
    ? await startMachineLine().catch(
        error => void log.warn('no delay line in the place of netem', { error: String(error) }),
      )
    : undefined
  const nativeProgram = join(import.meta.dirname, NATIVE_PROGRAM)
  const pods = new ServedPods({ admission, stateFolder: state, nativeProgram, primitives, line, log })
  await pods.recover()
  const server = await startServer({
    port,
    admit: request => pods.admit(request),
    allLinks: () => pods.links,
    retry: () => pods.retryPrimitives(),
    onRefused: (code, message) => log.warn('refused', { code, error: message }),
    onDefect: (error, path) => log.error('defect', { path, error: String(error) }),
  })
  log.info('listening', {
    machine,
    port,
    hasDelayLine: line !== undefined,
    lacks: primitives.flatMap(({ name, present }) => (present ? [] : name)),
  })
  await stopped
  await pods.drain()
  await server.close()
  process.exit(0)
}

process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
main().catch(fail)
