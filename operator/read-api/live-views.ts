// Sends the changing views of testnets to listeners. The views of a testnet are made once for all its listeners, at
// most every MIN_INTERVAL_MS.
import { changesFrame, pictureFrame, type SentViews, viewsOf } from './frames.ts'
import type { ReadSource, TestnetName } from './source.ts'

const MIN_INTERVAL_MS = 500

export interface ViewListener {
  /** Called with the full state first, then with changes. */
  frames(bytes: Buffer): void
  /** Called when the testnet was deleted. */
  gone(): void
}

interface Topic {
  readonly of: TestnetName
  readonly listeners: Set<ViewListener>
  sent: SentViews
  picture: Buffer | undefined
  timer: NodeJS.Timeout | undefined
  unsubscribe: () => void
}

export class LiveViews {
  readonly #source: ReadSource
  readonly #minIntervalMs: number
  readonly #topics = new Map<string, Topic>()

  constructor(source: ReadSource, minIntervalMs = MIN_INTERVAL_MS) {
    this.#source = source
    this.#minIntervalMs = minIntervalMs
  }

  /** Adds a listener, and returns the function that removes it. Returns undefined if there is no such testnet. */
  listen(of: TestnetName, listener: ViewListener): (() => void) | undefined {
    const key = `${of.namespace}/${of.name}`
    const topic = this.#topics.get(key) ?? this.#open(of, key)
    if (!topic) return undefined
    topic.picture ??= pictureFrame(topic.sent)
    listener.frames(topic.picture)
    topic.listeners.add(listener)
    return () => {
      topic.listeners.delete(listener)
      if (topic.listeners.size === 0) this.#close(key, topic)
    }
  }

  #open(of: TestnetName, key: string): Topic | undefined {
    const sent = this.#read(of)
    if (!sent) return undefined
    const topic: Topic = {
      of,
      listeners: new Set(),
      sent,
      picture: undefined,
      timer: undefined,
      unsubscribe: () => {},
    }
    topic.unsubscribe = this.#source.subscribe(of, () => {
      topic.timer ??= setTimeout(() => this.#turn(key, topic), this.#minIntervalMs)
    })
    this.#topics.set(key, topic)
    return topic
  }

  #close(key: string, topic: Topic): void {
    clearTimeout(topic.timer)
    topic.unsubscribe()
    if (this.#topics.get(key) === topic) this.#topics.delete(key)
  }

  #turn(key: string, topic: Topic): void {
    topic.timer = undefined
    const now = this.#read(topic.of)
    if (!now) {
      this.#close(key, topic)
      for (const listener of [...topic.listeners]) listener.gone()
      return
    }
    const bytes = changesFrame(topic.sent, now)
    topic.sent = now
    if (bytes.length === 0) return
    topic.picture = undefined
    for (const listener of [...topic.listeners]) listener.frames(bytes)
  }

  #read(of: TestnetName): SentViews | undefined {
    const testnet = this.#source.testnet(of)
    return testnet && viewsOf(testnet, this.#source.nodes(of) ?? [])
  }
}
