// This module is preloaded into the nodes of a witness, which is a scenario that shows a bug without Trellis. It moves
// the wall clock, and holds the chain at a height by stopping the timeouts.
import { readFileSync } from 'node:fs'

const POLL_MS = 25

export interface ClockSettings {
  readonly aheadMs: number
  /** A node that has this block does not begin the next one. */
  readonly holdHeight: number
}

const readSettings = (): ClockSettings => JSON.parse(readFileSync('../clock.json', 'utf8'))

const wallNow = Date.now
const timerNow = performance.now.bind(performance)
const { log } = console
let settings = readSettings()
let height = 0
let lastTimerMs = 0

console.log = (line: string) => {
  const [, committed] = /^committed block (\d+)/.exec(line) ?? []
  const [, started] = /^started at height (\d+)/.exec(line) ?? []
  if (committed) height = Number(committed)
  if (started) height = Number(started) - 1
  log(line)
}
Date.now = () => wallNow() + settings.aheadMs
performance.now = () => {
  if (height < settings.holdHeight) lastTimerMs = timerNow()
  return lastTimerMs
}
setInterval(() => {
  settings = readSettings()
}, POLL_MS).unref()
