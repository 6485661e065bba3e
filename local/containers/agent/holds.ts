// Pauses, kills and stops containers for the time of a lease. Engines apply no restart policy to a container that was
// killed or stopped through their API, so its settings need no change.
// This runs in the engine agent, Trellis' helper container in Docker or Podman. A *hold* keeps one container paused or
// down, and ends by itself unless its lease is renewed.

import type Dockerode from 'dockerode'
import { noProcess } from '../../../api/control/node-action.ts'
import { UNKNOWN_PID } from '../../../api/observing/observation.ts'
import { monotonicNow } from '../../../foundation/async/alarm.ts'
import { NodeHold } from '../../../runtime/supervisor/hold.ts'
import { unlessMissing } from '../engine.ts'
import { markHold, undoHold } from '../hold-marks.ts'
import type { Labels } from '../labels.ts'
import type { HoldKind } from './protocol.ts'

/**
 * Returns the `NodeHold` of a container, whose leases use monotonic time. The hold refuses a container that somebody
 * else has stopped or paused. Its marks get the `labels`.
 */
export function containerHold(docker: Dockerode, id: string, labels: Labels): NodeHold {
  const container = docker.getContainer(id)
  const marks: Dockerode.Volume[] = []
  let startedAt = ''

  async function mark(how: HoldKind): Promise<void> {
    marks.push(await markHold(docker, labels, { id, how, startedAt, at: Date.now() }))
  }

  async function undo(how: HoldKind): Promise<void> {
    await undoHold(container, how)
    for (const each of marks) await unlessMissing(each.remove())
    marks.length = 0
  }

  return new NodeHold(
    {
      async admit(was) {
        if (was === 'down') return
        const { Name, State } = await container.inspect()
        const isOurs = State.Status === 'running' || (State.Paused && was === 'frozen')
        if (!isOurs) throw new Error(`the container ${Name.slice(1)} is ${State.Status}`)
        startedAt = State.StartedAt
      },
      async end(action, { was, graceMs }) {
        if (was === 'down') return noProcess
        await mark('kill')
        if (was === 'frozen') await undoHold(container, 'pause')
        if (action === 'kill') await container.kill().then(() => container.wait())
        else await container.stop(graceMs ? { t: Math.ceil(graceMs / 1_000) } : {})
        return { pid: UNKNOWN_PID }
      },
      async freeze({ was }) {
        if (was === 'frozen') return noProcess
        await mark('pause')
        await container.pause()
        return { pid: UNKNOWN_PID }
      },
      start: was => was === 'down' && undo('kill'),
      thaw: was => was === 'frozen' && undo('pause'),
    },
    monotonicNow,
  )
}
