import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { NOW, names, picture, watching } from '../test/fixtures/watched-testnet.ts'
import { DashboardStore } from './store.ts'

let store: DashboardStore
let frames: number
beforeEach(() => {
  vi.useFakeTimers({ now: NOW })
  store = new DashboardStore(watching(picture([names(3)])), { onFocus: () => {}, onAction: () => {} })
  frames = 0
  store.subscribe(() => frames++)
})
afterEach(() => void vi.useRealTimers())

test('the time advances every second without data, and not after the store is closed', () => {
  vi.advanceTimersByTime(3_000)
  expect(frames).toBe(3)
  expect(store.getFrame().now).toBe(NOW + 3_000)
  store.close()
  expect(vi.getTimerCount()).toBe(0)
})

test('events that arrive together share a frame, and the time adds none while data arrives', () => {
  for (let round = 0; round < 6; round++) {
    for (let event = 0; event < 5; event++) store.handleFeedEvent({ kind: 'testnet', picture: picture([names(3)]) })
    vi.advanceTimersByTime(500)
  }
  expect(frames).toBe(6)
})

test('a key is shown immediately', () => {
  store.handleInput({ kind: 'keys', names: [':'] }, { columns: 80, rows: 24 })
  expect(store.getFrame().state.prompt?.kind).toBe('command')
})
