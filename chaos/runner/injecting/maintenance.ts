// Restarts nodes with maintenance, which means changing files and running commands while the client is stopped. The
// runner leaves an order with each node, the node's next process carries it out, and the runner records the report as a
// step.

import type { Maintenance, MaintenanceReport } from '../../../api/control/maintenance.ts'
import type { CommandRun } from '../../../api/experiment/commands.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import type { FaultActuator } from '../../faults/fault-run.ts'
import { commandRunOf } from '../../history/command-runs.ts'
import { COMMAND_START_MS } from '../../model/run-length.ts'
import type { Session } from '../session.ts'
import { outputRoom, recordedText } from '../user-commands/commands.ts'
import type { ActuatorContext } from './actuator-context.ts'

const POLL_MS = 250

/** Returns an actuator whose `inject` leaves the order and restarts the node, and whose `lift` records the report. */
export function maintenanceActuator(
  maintenance: Maintenance,
  { target, processes, window, id, now }: ActuatorContext,
  session: Session,
): Omit<FaultActuator, 'targets'> {
  const { record, signal } = session
  const ordersOf = (node: string) => required(target.maintenance, 'the store of maintenance orders')(node)
  // An order must be withdrawn even when the run was aborted.
  const always = { signal: new AbortController().signal }
  const startsWithinMs = (target.stopsWithinMs ?? 0) + COMMAND_START_MS
  const known = (): CommandRun | undefined => commandRunOf(record, window.fault)
  const restarted = new Set<string>()

  /**
   * Polls the node until it reports the end of its maintenance. After the time limit, it returns a report that names
   * the problem.
   */
  async function awaitReport(
    node: string,
  ): Promise<Omit<MaintenanceReport, 'startedAt'> & Pick<CommandRun, 'startedAt'>> {
    const deadline = now() + startsWithinMs + maintenance.timeoutMs
    for (; ; await pause(POLL_MS, signal)) {
      // The node does not answer while it restarts.
      const report = await ordersOf(node)
        .report(id, always)
        .catch(() => undefined)
      if (report?.endedAt) return report
      if (now() < deadline && !signal.aborted) continue
      const problem = signal.aborted ? 'had not ended when the run was aborted' : `got no report from ${node}`
      return { startedAt: report?.startedAt ?? null, endedAt: now(), problem, output: '' }
    }
  }

  return {
    inject: async node => {
      const failed = known()
      if (failed && failed.exitCode !== 0) throw new Error(`it has already failed at ${failed.node}`)
      await ordersOf(node).put({ ...maintenance, id, endsAt: now() + startsWithinMs }, always)
      const acted = await processes.restart(node)
      if (acted.pid !== null) restarted.add(node)
      // Without a `pid`, nothing was restarted, as when another fault keeps the node down. The order is withdrawn, or
      // the node would carry it out at its next start.
      else
        await ordersOf(node)
          .end(id, always)
          .catch(() => {})
      return acted
    },
    // The lifting waits for the report, so that the heal begins when the commands have ended.
    lift: async node => {
      if (restarted.has(node)) {
        const { output, ...report } = await awaitReport(node)
        const text = recordedText(target.commands ?? { secrets: [] }, output, outputRoom(session.experiment))
        const run: CommandRun = { name: window.fault, node, ...report, output: text }
        // The record has one command run for all targets, which is the first that failed or else the last.
        const before = known()
        if (!before || before.exitCode === 0) session.recorder.append({ kind: 'command', command: run })
      }
      await ordersOf(node)
        .end(id, always)
        .catch(() => {})
    },
  }
}
