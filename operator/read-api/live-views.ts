// Sends the changing views of testnets to the event streams of the read API. A *view* is the state of a testnet or a
// node as that API shows it. The views of a testnet are made once for all its listeners, at most every MIN_INTERVAL_MS.
import { changesFrame, pictureFrame, type SentViews, viewsOf } from './frames.ts'
import type { ReadSource, TestnetName } from './source.ts'

const MIN_INTERVAL_MS = 500

export interface ViewListener {
  /** Called with the full state first, then with changes. */
  frames(bytes: Buffer): void
  /** Called when the testnet was deleted. */
  gone(): void
}

/** The listeners of one testnet, and what they were last sent. */
interface Topic {
  readonly name: TestnetName
  readonly listeners: Set<ViewListener>
  sent: SentViews
  /** The encoded full state for new listeners. It is cached until the state changes. */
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
  listen(name: TestnetName, listener: ViewListener): (() => void) | undefined {
    const key = `${name.namespace}/${name.name}`
    const topic = this.#topics.get(key) ?? this.#open(name, key)
    if (!topic) return undefined
    topic.picture ??= pictureFrame(topic.sent)
    listener.frames(topic.picture)
    topic.listeners.add(listener)
    return () => {
      topic.listeners.delete(listener)
      if (topic.listeners.size === 0) this.#close(key, topic)
    }
  }

  /** Subscribes to the changes of a testnet. Returns undefined if there is no such testnet. */
  #open(name: TestnetName, key: string): Topic | undefined {
    const sent = this.#read(name)
    if (!sent) return undefined
    const topic: Topic = {
      name,
      listeners: new Set(),
      sent,
      picture: undefined,
      timer: undefined,
      unsubscribe: () => {},
    }
    topic.unsubscribe = this.#source.subscribe(name, () => {
      topic.timer ??= setTimeout(() => this.#sendChanges(key, topic), this.#minIntervalMs)
    })
    this.#topics.set(key, topic)
    return topic
  }

  #close(key: string, topic: Topic): void {
    clearTimeout(topic.timer)
    topic.unsubscribe()
    if (this.#topics.get(key) === topic) this.#topics.delete(key)
  }

  /** Sends the listeners what has changed since the last call, or tells them that the testnet was deleted. */
  #sendChanges(key: string, topic: Topic): void {
    topic.timer = undefined
    const now = this.#read(topic.name)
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

  #read(name: TestnetName): SentViews | undefined {
    const testnet = this.#source.testnet(name)
    return testnet && viewsOf(testnet, this.#source.nodes(name) ?? [])
  }
}
