// Marks each container that a fault keeps paused or down, so that it runs again even if the engine agent is killed. A
// *mark* is an empty volume whose label describes the hold. It is made before the hold and removed after it, and it
// lives in the engine, because only the agent knows when a lease has ended.

import { text } from 'node:stream/consumers'
import type Dockerode from 'dockerode'
import type { HoldKind } from './agent/protocol.ts'
import { unlessMissing } from './engine.ts'
import { hasLabels, type Labels, labelFilters, OWNER_LABEL } from './labels.ts'

const HOLD_LABEL = 'trellis.dev/hold'
const EVENTS_READ_S = 2
const EVENTS_WITHIN_MS = 30_000

interface MarkedHold {
  readonly id: string
  readonly how: HoldKind
  /** When the container had last started, as the engine writes it. */
  readonly startedAt: string
  /** When the hold began, in milliseconds by the engine's clock. */
  readonly at: number
}

/** Lets the container run again. If somebody has stopped it during a pause, it stays stopped. */
export async function undoHold(container: Dockerode.Container, how: HoldKind): Promise<void> {
  const state = (await unlessMissing(container.inspect()))?.State
  if (state?.Paused) await container.unpause()
  else if (state && !state.Running && how !== 'pause') await container.start()
}

/** Creates the mark of a hold that is about to begin. */
export async function markHold(docker: Dockerode, labels: Labels, hold: MarkedHold): Promise<Dockerode.Volume> {
  const Name = `trellis-hold-${labels[OWNER_LABEL]}-${crypto.randomUUID().slice(0, 8)}`
  await docker.createVolume({ Name, Labels: { ...labels, [HOLD_LABEL]: JSON.stringify(hold) } })
  return docker.getVolume(Name)
}

/** Returns whether the engine remembers that the container was unpaused after the hold began. */
async function wasUnpaused(docker: Dockerode, { id, at }: MarkedHold): Promise<boolean> {
  const events = await docker.getEvents({
    since: at / 1_000,
    // With a time that has passed, Podman ends its answer before it has read the events.
    until: Math.ceil(Date.parse((await docker.info()).SystemTime) / 1_000) + EVENTS_READ_S,
    filters: { container: [id], event: ['unpause'] },
    abortSignal: AbortSignal.timeout(EVENTS_WITHIN_MS),
  })
  return (await text(events)).includes('unpause')
}

/**
 * Ends the holds whose marks have these labels, and removes the marks. A container that somebody has started or
 * unpaused since is left alone, because whatever keeps it from running now is not the hold.
 * @throws The engine's error. A container that the engine cannot start is tried only once.
 */
export async function undoMarkedHolds(docker: Dockerode, labels: Labels): Promise<void> {
  const { Volumes } = await docker.listVolumes({ filters: labelFilters(labels) })
  for (const { Name, Labels } of Volumes ?? []) {
    const described = Labels?.[HOLD_LABEL]
    if (!described || !hasLabels(labels, Labels)) continue
    const hold: MarkedHold = JSON.parse(described)
    const container = docker.getContainer(hold.id)
    const state = (await unlessMissing(container.inspect()))?.State
    const isHeld = state?.StartedAt === hold.startedAt && !(state.Paused && (await wasUnpaused(docker, hold)))
    try {
      if (isHeld) await undoHold(container, hold.how)
    } finally {
      await unlessMissing(docker.getVolume(Name).remove())
    }
  }
}
