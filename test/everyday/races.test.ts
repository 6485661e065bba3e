import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { bugs } from '../mutants/bugs.ts'
import { Lottery } from '../mutants/chain/lottery.ts'
import type { Message, Replica } from '../mutants/chain/replica.ts'
import { Rounds } from '../mutants/chain/rounds.ts'
import { Slots } from '../mutants/chain/slots.ts'
import { Turns } from '../mutants/chain/turns.ts'
import { heldOutBugs } from '../mutants/held-out.ts'
import { plant, type Site, type Style } from '../mutants/planting.ts'
import { races } from '../mutants/races.ts'

const TICK_MS = 25
const HOUR_MS = 3_600_000
const genesis = { blockIntervalMs: 300, validators: ['a', 'b'].map(name => ({ name, weight: 1 })) }

/** Returns two validators in virtual time, whose files are in memory. */
function twoValidators(style: Style) {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const log = vi.spyOn(console, 'log').mockReturnValue()
  onTestFinished(() => log.mockRestore())
  const sent: Message[] = []
  const nodes: Replica[] = genesis.validators.map(({ name }) => {
    const node = new { lottery: Lottery, slots: Slots, turns: Turns, rounds: Rounds }[style](name, genesis)
    const files = new Map<string, unknown>()
    if (node instanceof Rounds) {
      Object.assign(node, { loadChain: () => node.chain, storeChain() {} })
      Object.assign(node.wal, { open: () => [], append() {}, sync() {}, clear() {} })
    }
    return Object.assign(node, {
      save: (file: string, value: unknown) => void files.set(file, value),
      load: (file: string) => files.get(file),
      broadcast: (message: Message) => void sent.push(message),
    })
  })
  /** Returns whether each validator gets a new block into the chain of both within five minutes. */
  const bothProduce = (): boolean => {
    const from = nodes[0]!.chain.length
    for (let ms = 0; ms < 300_000; ms += TICK_MS) {
      vi.advanceTimersByTime(TICK_MS)
      for (const node of nodes) node.tick(Date.now())
      for (const message of sent.splice(0)) {
        const reply = nodes.find(({ name }) => name !== message.from)!.receive(message)
        if (reply) sent.push(reply)
      }
      if (nodes.every(({ chain }) => new Set(chain.slice(from).map(({ producer }) => producer)).size === 2)) return true
    }
    return false
  }
  return { nodes, bothProduce }
}

test.each(Object.entries({ ...races, ...heldOutBugs }))(
  'the race %s replaces methods that run, and is silent without faults',
  (name, race) => {
    const { root, remove } = temporaryRoot()
    const before = process.cwd()
    process.chdir(root)
    onTestFinished(() => {
      process.chdir(before)
      remove()
    })
    const { nodes, bothProduce } = twoValidators(race.style)
    const unused = new Set<string>()
    const watched = (site: Site<Replica>): void => {
      const patch = (method: never, replacement: (...args: unknown[]) => unknown): void => {
        unused.add(method)
        site.patch(method, ((...args: unknown[]) => {
          unused.delete(method)
          return replacement(...args)
        }) as never)
      }
      race.plant({ ...site, patch } as never)
    }
    plant(name, { ...race, plant: watched as never }, nodes[0]!)
    for (const node of nodes) node.start()
    expect(bothProduce()).toBe(true)
    vi.runAllTimers()
    for (const node of nodes) node.stop()
    expect([...unused]).toEqual([])
    expect(bugs).not.toHaveProperty(name)
  },
)

test.each(['lottery', 'slots', 'turns', 'rounds'] as const)(
  'the sound chain with %s survives a clock that is set back',
  style => {
    const { bothProduce } = twoValidators(style)
    expect(bothProduce()).toBe(true)
    vi.setSystemTime(Date.now() - HOUR_MS)
    expect(bothProduce()).toBe(true)
  },
)
