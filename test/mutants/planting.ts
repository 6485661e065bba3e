// Plants a bug in a sound node, which is a node without bugs, by replacing some of its methods.
import type { Finding } from '../../api/results/verdict.ts'
import type { Block } from './chain/block.ts'
import type { Lottery } from './chain/lottery.ts'
import type { Replica } from './chain/replica.ts'
import type { Rounds } from './chain/rounds.ts'
import type { Slots } from './chain/slots.ts'
import type { Turns } from './chain/turns.ts'

interface Replicas {
  readonly lottery: Lottery
  readonly slots: Slots
  readonly turns: Turns
  readonly rounds: Rounds
}
export type Style = keyof Replicas
/** The styles that have recorded runs. */
export const styles: readonly Style[] = ['lottery', 'slots', 'turns']

/** Begins the line that a bug logs when it takes effect. */
export const EFFECT_MARK = 'PLANTED BUG'
/** A healthy network has no reorg of this depth. */
const DEEP_BLOCKS = 3
/** A node that imports so many blocks in one step had fallen behind. */
export const BEHIND_BLOCKS = 5

/** Blocks the process, as slow work does, but without CPU time. */
export const hang = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

type Method<Value> = Value extends (...args: infer Args) => infer Result
  ? (sound: Value, ...args: Args) => Result
  : never

/** Replaces a method of one object. The replacement gets the sound method before its arguments. */
export function replaceMethod<Target extends object, Name extends keyof Target>(
  target: Target,
  method: Name,
  replacement: Method<Target[Name]>,
): void {
  const sound = (target[method] as () => unknown).bind(target)
  const replaced = replacement as (...args: unknown[]) => unknown
  Object.assign(target, { [method]: (...args: unknown[]) => replaced(sound, ...args) })
}

export interface Site<Node> {
  readonly node: Node
  /** Replaces a method. The replacement gets the sound one before its arguments. */
  patch<Name extends keyof Node>(name: Name, replacement: Method<Node[Name]>): void
  /** Logs that the bug takes effect, and returns the value. */
  fire<Value = undefined>(value?: Value): Value
  /** Returns the blocks that the first deep reorg reverted; undefined before it. */
  reverted(): readonly Block[] | undefined
  /** Calls the action once, this long after the first deep reorg. */
  afterReorg(delayMs: number, action: (before: readonly Block[]) => void): void
  hasCaughtUp(): boolean
}

interface PlantedIn<S extends Style> {
  readonly style: S
  /** The kind of incident. */
  readonly what: string
  plant(site: Site<Replicas[S]>): void
}
export type Planted = { [S in Style]: PlantedIn<S> }[Style]

export type Bug = Planted & {
  /** The file in examples/chaos/ that catches it, and the finding that fails. */
  readonly caught: readonly [experiment: string, finding: Finding['id']]
  /** How long the faults must last to show it, where the usual few seconds are too short. */
  readonly faultSeconds?: number
  /** The limits on transactions that a user must set to see it. Its testnet then has a load. */
  readonly limits?: readonly unknown[]
}

export function plant(name: string, bug: Planted, node: Replica): void {
  let hasFired = false
  let hasCaughtUp = false
  let reverted: readonly Block[] | undefined
  let reorged = (_before: readonly Block[]): void => {}
  const site: Site<Replica> = {
    node,
    patch: (method, replacement) => replaceMethod(node, method, replacement),
    fire(value) {
      if (!hasFired) console.log(`${EFFECT_MARK} ${name} takes effect on ${node.name} at height ${node.head.height}`)
      hasFired = true
      return value!
    },
    reverted: () => reverted,
    afterReorg(delayMs, action) {
      reorged = before => void setTimeout(action, delayMs, before)
    },
    hasCaughtUp: () => hasCaughtUp,
  }
  site.patch('adopt', (adopt, chain) => {
    const left = node.chain.filter(({ hash, height }) => chain[height]?.hash !== hash)
    hasCaughtUp ||= chain.length - node.chain.length >= BEHIND_BLOCKS
    if (!reverted && left.length >= DEEP_BLOCKS) {
      reverted = left
      reorged(node.chain)
    }
    adopt(chain)
  })
  bug.plant(site as never)
}
