// Simulates the machine of a run: the spells in which it was too busy and its timers were late, and the times in which
// the runner saw nothing.
import { lateness } from '../../api/observing/observation.ts'
import type { TimeSpan } from '../../chaos/model/network/connectivity.ts'
import type { Agenda } from './agenda.ts'

interface LostTime extends TimeSpan {
  /** The share of the time that was lost. */
  readonly share: number
}

const overlapMs = (a: TimeSpan, b: TimeSpan): number => Math.max(0, Math.min(a.to, b.to) - Math.max(a.from, b.from))

/** A record shows lateness up to this much longer than it lasted: a status has the latest timer of the last seconds, and may be old. */
const SHOWN_MS = lateness.shownMs + 3_000

export class Machine {
  /** How the nodes show lateness: by their `timers`, by their `waits` for a CPU, or by both. */
  shows: 'timers' | 'waits' | 'both' = 'timers'
  readonly spells: LostTime[] = []
  /** Times in which the runner was gone. */
  readonly absences: TimeSpan[] = []
  readonly #agenda: Agenda

  constructor(agenda: Agenda) {
    this.#agenda = agenda
  }

  /** Takes this share of the time from all nodes, from now on. Spells do not overlap. */
  beLate(ms: number, share: number): void {
    const { now } = this.#agenda
    if (this.share === 0) this.spells.push({ from: now, to: now + ms, share })
  }

  /** The share of the time that is being lost now. */
  get share(): number {
    const last = this.spells.at(-1)
    return last && this.#agenda.now < last.to ? last.share : 0
  }

  /** Returns how long work takes that begins now, and would take so long on a quiet machine. */
  stretch(ms: number): number {
    const { share } = this
    return share === 0 ? ms : Math.min(ms / (1 - share), ms + share * (this.spells.at(-1)!.to - this.#agenda.now))
  }

  /** Returns how late the latest timer of the last seconds was. */
  lagMs(): number {
    const { now } = this.#agenda
    const last = this.spells.at(-1)
    return last && now < last.to + lateness.shownMs ? (lateness.tickMs * last.share) / (1 - last.share) : 0
  }

  /** Returns how much of a time the nodes really lost. */
  lostMs(time: TimeSpan): number {
    return this.spells.reduce((sum, spell) => sum + spell.share * overlapMs(spell, time), 0)
  }

  /** Returns how much of a time span a reader of the record may at most consider lost. */
  doubtfulMs(time: TimeSpan): number {
    return [...this.spells, ...this.absences.map(absence => ({ ...absence, share: 1 }))].reduce(
      (sum, { from, to }) => sum + overlapMs({ from: from - 3_000, to: to + SHOWN_MS }, time),
      0,
    )
  }
}
