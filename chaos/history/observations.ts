// Indexes the samples, events and operations of a record for its history. The runner builds a history again and again
// while the record grows, so it keeps one `Observations`, which reads each entry only once. A *round* is one sample of
// every node.

import type { NodeEventKind } from '../../api/observing/observation.ts'
import type { RecordedEvent, RunRecord } from '../journal/record.ts'
import { type BlockHistory, BlockLog } from './chain/blocks.ts'
import { EraLog, type ValidatorEra } from './chain/validator-eras.ts'
import { type EventOf, RoundLog } from './rounds.ts'
import { WorkloadLog } from './workload/workload-log.ts'

type Observed = Pick<RunRecord, 'samples' | 'events' | 'operations' | 'blockReadings'>

export type ObservedPart = Pick<Observations, 'readAll' | 'events' | 'readWorkload'>

export class Observations {
  readonly #observed: Observed
  readonly #rounds: RoundLog
  readonly #eras: EraLog
  readonly #blocks: BlockLog
  readonly #workload = new WorkloadLog()
  readonly #byKind = new Map<NodeEventKind, RecordedEvent[]>()
  /** How many samples, events and rounds have been read. */
  readonly #read = { samples: 0, events: 0, rounds: 0 }

  /** The lists in `observed` may grow at their ends. The samples must grow by whole rounds. */
  constructor(testnet: RunRecord['testnet'], observed: Observed) {
    this.#observed = observed
    this.#rounds = new RoundLog(testnet)
    this.#eras = new EraLog(testnet)
    this.#blocks = new BlockLog(testnet.nodes)
  }

  /** Reads the new samples, and returns the rounds so far. */
  readRounds(): Pick<RoundLog, 'rounds' | 'newcomers'> {
    if (this.#read.samples === this.#observed.samples.length) return this.#rounds
    const samples = this.#observed.samples.slice(this.#read.samples)
    this.#read.samples += samples.length
    this.#rounds.add(samples)
    for (const sample of samples) this.#eras.add(sample)
    return this.#rounds
  }

  /** Reads all that is new. The next call changes the blocks and the events in place. */
  readAll(): Pick<RoundLog, 'rounds' | 'newcomers'> & { blocks: BlockHistory; eras: ValidatorEra[] } {
    const { rounds, newcomers } = this.readRounds()
    const knownReports = this.events('block').length
    for (const recorded of this.#observed.events.slice(this.#read.events))
      this.#byKind.getOrInsert(recorded.event.kind, []).push(recorded)
    this.#blocks.add(this.events('block').slice(knownReports), rounds.slice(this.#read.rounds))
    this.#read.events = this.#observed.events.length
    this.#read.rounds = rounds.length
    return { rounds: [...rounds], newcomers, blocks: this.#blocks.history, eras: this.#eras.list() }
  }

  /** Reads the new operations and results of blocks. The next call changes the index in place. */
  readonly readWorkload = (): WorkloadLog => this.#workload.extend(this.#observed)

  /** Reads all that is new, and returns the rounds and events from this time on, with everything else in full. */
  since(from: number): ObservedPart {
    const all = this.readAll()
    const rounds = all.rounds.slice(all.rounds.findLastIndex(({ at }) => at < from) + 1)
    const byKind = new Map<NodeEventKind, unknown[]>()
    const events = (kind: NodeEventKind) =>
      byKind.getOrInsertComputed(kind, () => this.events(kind).filter(({ event }) => event.at >= from))
    return {
      readAll: () => ({ ...all, rounds }),
      events: events as ObservedPart['events'],
      readWorkload: this.readWorkload,
    }
  }

  /** The blocks that `readAll` has read. */
  get blocks(): BlockHistory {
    return this.#blocks.history
  }

  /** Returns the events of a kind that `readAll` has read. */
  readonly events = <K extends NodeEventKind>(kind: K) =>
    (this.#byKind.get(kind) ?? []) as unknown as { node: string; event: EventOf<K> }[]
}
