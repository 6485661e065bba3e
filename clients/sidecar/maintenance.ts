// Carries out *maintenance* before the client starts: the commands and the changes of files that a `restart` fault has
// ordered. An order is begun at most once.

import { fill, placeholdersIn } from '../../api/client/placeholders.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { MaintenanceOrder, MaintenanceReport, maintenancePlaceholders } from '../../api/control/maintenance.ts'
import { MAX_OUTPUT_CHARS } from '../../api/experiment/commands.ts'
import type { ClientStart } from '../../api/observing/observation.ts'
import { span } from '../../foundation/text/format.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { MaintenanceFile } from '../../runtime/supervisor/maintenance-file.ts'
import type { ClientProcess } from './client-process.ts'
import { redactorOf } from './redactor.ts'

const CUT_OFF = 'was cut off, because its node ended'
const MAX_SHOWN_CHARS = 300

type MaintainedNode = Pick<SidecarConfig, 'name' | 'dataDir' | 'client' | 'genesis'>
type Outcome = Pick<MaintenanceReport, 'exitCode' | 'problem'>

/**
 * Carries out a waiting order, and returns what it has done, for the event of the start. The client starts even after a
 * failure, so that the testnet stays usable.
 */
export async function maintain(
  config: MaintainedNode,
  client: ClientProcess,
): Promise<Pick<ClientStart, 'maintained'>> {
  const file = new MaintenanceFile(config.dataDir)
  const { order, report: earlier } = file.read() ?? {}
  if (order && earlier?.endedAt === null)
    file.write({ order, report: { ...earlier, endedAt: Date.now(), problem: CUT_OFF } })
  if (!order || earlier || Date.now() > order.endsAt) return {}
  const startedAt = Date.now()
  file.write({ order, report: { startedAt, endedAt: null, output: '' } })
  const redactor = redactorOf(config)
  const shown = (text: string): string => truncated(redactor.text(text), MAX_SHOWN_CHARS)
  const done = { files: [] as string[], commands: [] as string[], output: '' }
  const { exitCode, problem } = await carryOut(order, config, client, done).catch(
    (error: Error): Outcome => ({ problem: `could not be carried out: ${error.message}` }),
  )
  const output = redactor.text(done.output).slice(-MAX_OUTPUT_CHARS).toWellFormed()
  const outcome = problem === undefined ? { exitCode } : { problem: shown(problem) }
  file.write({ order, report: { startedAt, endedAt: Date.now(), ...outcome, output } })
  return { maintained: { files: done.files, commands: done.commands.map(shown) } }
}

/** Returns the values of the placeholders in a command that a run gives to the node. */
export function commandValues(
  { name, genesis, client: { host, ports } }: MaintainedNode,
  { home }: ClientProcess,
): Record<string, string> {
  const own = { home, host, name, chain: genesis.chainId }
  return {
    ...(own satisfies Record<(typeof maintenancePlaceholders)[number], string>),
    ...Object.fromEntries(Object.entries(ports).map(([port, number]) => [`port.${port}`, String(number)])),
  }
}

/** Changes the files, and runs the commands until one fails. It records its progress in `done`, also if it throws. */
async function carryOut(
  { run = [], files = {}, timeoutMs }: MaintenanceOrder,
  node: MaintainedNode,
  client: ClientProcess,
  done: { readonly files: string[]; readonly commands: string[]; output: string },
): Promise<Outcome> {
  const values = commandValues(node, client)
  const unknown = placeholdersIn([run, files]).find(placeholder => !Object.hasOwn(values, placeholder))
  if (unknown) throw new Error(`the node has no {${unknown}}`)
  if (node.client.entrypoint && (Object.keys(files).length > 0 || placeholdersIn(run).includes('home')))
    throw new Error('the node has no {home} and no `files`; use `run` with the paths of its container')
  await client.changeFiles(fill(files, values))
  done.files.push(...Object.keys(files))
  const timeUp = AbortSignal.timeout(timeoutMs)
  for (const command of fill(run, values)) {
    done.commands.push(command.join(' '))
    const { code, reason, output } = await client.runWhileStopped(command, timeUp)
    done.output += `$ ${command.join(' ')}\n${output.trimEnd()}\n`
    if (code === 0) continue
    if (timeUp.aborted) return { problem: `was killed after its timeout of ${span(timeoutMs)}` }
    return typeof code === 'number' ? { exitCode: code } : { problem: reason ?? CUT_OFF }
  }
  return { exitCode: 0 }
}
