// The trigger of each bug. Held out: do not read this file if you tune the search.
import { setTimeout as delay } from 'node:timers/promises'
import { expect } from 'vitest'
import { DAY_MS, EPOCH_BLOCKS, KEPT_EPOCHS, UNBONDING_MS } from '../calendar.ts'
import type { LifeBlock } from '../state.ts'
import { type Network, Symptom } from './network.ts'

/** The network closes a connection that is silent for 3 s. A shorter pause would only delay the messages. */
const PAUSE_MS = 3_500
export const HALT_HEIGHT = 6

export interface Scenario {
  readonly symptom: RegExp
  /** The validators are at height 2 when it begins, and the full node is not running. */
  run(network: Network): Promise<void>
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  'epoch-1': {
    symptom: /^stuck: a at 24, b at 24, c at 24, d at 24, full at 1\d$/,
    async run(network) {
      const { full } = network.nodes
      full.start()
      await network.growTo(3)
      await network.growTo(15)
      full.signal('SIGSTOP')
      await delay(PAUSE_MS)
      await network.growTo(24, [...network.validators])
      full.signal('SIGCONT')
      await network.growTo(24)
    },
  },
  'epoch-2': {
    symptom: /^stuck: a at 39, b at 39, c at 39, d at 39$/,
    async run(network) {
      const { c, d } = network.nodes
      await network.growTo(20)
      await d.kill()
      await network.growTo(26)
      d.start()
      await network.growTo(28)
      await Promise.all([c.restart(), d.restart()])
      await network.growTo(42)
    },
  },
  'epoch-3': {
    symptom: /^d crashed: wrong state root before block 21/,
    async run(network) {
      await network.growTo(19)
      await network.nodes.d.restart()
      await network.growTo(23)
    },
  },
  'validators-1': {
    symptom: /crashed: found more bonded validators/,
    async run(network) {
      const { d, full } = network.nodes
      full.start()
      await network.growTo(3)
      await Promise.all([network.command('leave', d), network.command('join', full, '100')])
      await network.growTo(24)
      expect((await full.head())?.validators).toEqual({ a: 100, b: 100, c: 100, full: 100 })
    },
  },
  'validators-2': {
    symptom: /^full signs no block$/,
    async run(network) {
      const { a, full } = network.nodes
      full.start()
      await network.growTo(3)
      await network.command('join', full, '100')
      await network.growTo(30)
      const blocks = await a.request<LifeBlock[]>('GET', '/blocks?from=21')
      if (!blocks.some(block => block.signers?.includes('full'))) throw new Symptom('full signs no block')
    },
  },
  'validators-3': {
    symptom: /^(a crashed: wrong state root before block 21|stuck: a at (1\d|20), b at 2\d)/,
    async run(network) {
      await network.command('leave', network.nodes.d)
      await network.growTo(10)
      await network.nodes.a.restart()
      await network.growTo(23)
    },
  },
  'release-1': {
    symptom: /^d crashed: wrong state root before block 2:/,
    async run(network) {
      const { validators, nodes } = network
      network.setClock({ holdHeight: HALT_HEIGHT + 4 })
      await expect.poll(() => validators.filter(node => node.isRunning || node.crash)).toEqual([])
      for (const node of validators) node.start('next')
      await network.growTo(HALT_HEIGHT + 4)
      expect((await nodes.d.head())?.protocol).toBe(2)
      await nodes.d.wipe()
      nodes.d.start('next')
      await network.growTo(HALT_HEIGHT + 8)
    },
  },
  'release-2': {
    symptom: /^d crashed: the database has a table/,
    async run(network) {
      await network.nodes.d.restart('next')
      await network.growTo(6)
      await network.nodes.d.restart('previous')
      await network.growTo(10)
    },
  },
  'release-3': {
    symptom: /^(d crashed: wrong state root before block (9|1\d)|the states differ at 16)/,
    async run(network) {
      await network.nodes.d.restart('next')
      await network.growTo(7)
      await network.command('weight', network.nodes.a, '120')
      await network.growTo(16)
    },
  },
  'time-1': {
    symptom: /crashed: cannot delete validator d/,
    async run(network) {
      await network.command('leave', network.nodes.d)
      await network.growTo(22)
      network.setClock({ aheadMs: UNBONDING_MS })
      await network.growTo(26)
      expect((await network.nodes.a.head())?.unbonding).toEqual({})
    },
  },
  'time-2': {
    symptom: /^d crashed: the validators of epoch 0 were not found/,
    async run(network) {
      const prunedAt = (KEPT_EPOCHS + 1) * EPOCH_BLOCKS
      await network.growTo(prunedAt + 2)
      await network.nodes.d.restart()
      await network.growTo(prunedAt + 6)
    },
  },
  'time-3': {
    symptom: /^stuck: a at (\d), b at \1, c at \1, d at \1$/,
    async run(network) {
      network.setClock({ aheadMs: 2 * DAY_MS })
      await network.growTo(8)
    },
  },
}
