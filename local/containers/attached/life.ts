// Decides from the engine's events why an attached container has ended or paused: because of a fault, a person, the
// engine or a crash. Pure.

import { memoryExit } from '../../../api/control/out-of-memory.ts'
import type { ProcessExit } from '../../../api/observing/node-exit.ts'
import { changeAt } from '../../../chaos/history/nodes/interruptions.ts'
import type { Interruption } from '../../../chaos/journal/record.ts'
import { MAX_RECORDED_EXITS } from '../../state/record.ts'

/** If a container ends within this time after somebody has sent it a signal, the signal counts as the cause. */
const SIGNAL_EXPLAINS_MS = 60_000
/** The engine reports all events of one kill for memory within this time. */
const MEMORY_KILL_MS = 5_000
/** The numbers of SIGHUP, SIGUSR1, SIGUSR2 and SIGWINCH, which do not ask a program to end. */
const HARMLESS_SIGNALS = ['1', '10', '12', '28']
/** Podman reports no signal when `podman stop` ends a container, so there these exit codes do not count as a crash. */
const CODES_OF_A_STOP = ['0', '130', '137', '143']

/**
 * What is known of one attached container. An *interruption* is a time in which somebody other than the experiment kept
 * the node from running. It is open while its `to` is null or in the future.
 */
export interface ContainerLife {
  readonly node: string
  readonly engine: 'Docker' | 'Podman'
  readonly phase: 'running' | 'paused' | 'down' | 'removed'
  /** The event that a fault is about to cause. */
  readonly expects?: 'die' | 'pause' | undefined
  /** Who asked for the container's last end. It is undefined after a crash. */
  readonly endedBy?: 'experiment' | 'user' | undefined
  readonly interruptions: Interruption[]
  readonly memoryLimit?: string | undefined
  /**
   * The last kill for exceeding `memoryLimit` since the container started. The container keeps running if the kill
   * spared its first process.
   */
  readonly memoryCrash?: ProcessExit | undefined
}

/** Tells whether an event at this time belongs to a kill for memory that is already known. */
export const followsMemoryCrash = ({ memoryCrash }: ContainerLife, at: number): boolean =>
  memoryCrash !== undefined && at < memoryCrash.at + MEMORY_KILL_MS

/** Returns the container's state after an event of the engine that has arrived at the time `at`. */
export function afterEngineEvent(
  life: ContainerLife,
  action: string,
  { signal = '', exitCode = '' },
  at: number,
): ContainerLife {
  const { node, engine, phase, expects, interruptions } = life
  const isOpen = ({ to }: Interruption): boolean => (to ?? Infinity) > at
  const isSignalled = interruptions.some(it => isOpen(it) && it.takes)
  const withInterruption = (added: Interruption): ContainerLife => ({
    ...life,
    interruptions: [...interruptions, added].slice(-MAX_RECORDED_EXITS),
  })
  const endInterruptions = (to: number | null, isMeant = isOpen) =>
    interruptions.map(it => (isMeant(it) ? { ...it, to } : it))
  const byEngine = (reason: string, to: number | null) =>
    withInterruption({ node, from: at, to, by: engine, takes: 'process', reasons: [{ at, reason }] })
  // Podman reports a restart before its signal, and Docker after the new start.
  switch (action === 'restart' && engine === 'Podman' ? 'kill' : action) {
    case 'kill':
      if (phase === 'down' || expects === 'die' || isSignalled || HARMLESS_SIGNALS.includes(signal)) return life
      return withInterruption({ ...changeAt(at, node, 'stopped'), to: at + SIGNAL_EXPLAINS_MS })
    case 'oom': {
      const exit = memoryExit(at, { ownLimit: life.memoryLimit })
      if (exit.isOfMachine) return byEngine(`it ${exit.reason}`, at + SIGNAL_EXPLAINS_MS)
      return followsMemoryCrash(life, at) ? life : { ...life, memoryCrash: exit }
    }
    case 'die':
    case 'died': {
      if (phase === 'down') return life
      const down = { phase: 'down', expects: undefined, endedBy: 'user' } as const
      if (expects === 'die') return { ...life, ...down, endedBy: 'experiment' }
      if (isSignalled) return { ...life, ...down, interruptions: endInterruptions(null) }
      if (engine === 'Docker' || followsMemoryCrash(life, at) || !CODES_OF_A_STOP.includes(exitCode))
        return { ...life, ...down, endedBy: undefined }
      return { ...byEngine(`it ended with exit code ${exitCode}, as after \`podman stop\``, null), ...down }
    }
    case 'start':
      return { ...life, phase: 'running', memoryCrash: undefined, interruptions: endInterruptions(at) }
    case 'pause':
      return {
        ...(expects === 'pause' ? life : withInterruption(changeAt(at, node, 'paused'))),
        phase: 'paused',
        expects: undefined,
      }
    case 'unpause':
      return phase === 'paused'
        ? { ...life, phase: 'running', interruptions: endInterruptions(at, it => isOpen(it) && !it.takes) }
        : life
    case 'destroy':
    case 'remove':
      // The removal is dated a moment later, so that it cannot excuse the crash after which the engine removes a
      // container with --rm.
      return { ...withInterruption(changeAt(at + 1, node, 'removed')), phase: 'removed' }
    default:
      return life
  }
}
