// Computes the state that the kernel should have for a node's link rules. It consists of *parts* (one link in one
// direction of a rule, see parts.ts) and of the `tc` classes that delay and limit packets (steering.ts). Each gets a
// number for its name in the kernel. nft-script.ts and tc-commands.ts turn the plan into commands.

import { required } from '../../foundation/required.ts'
import { type Steering, steer } from './nftables/steering.ts'
import { assignNumbers, type Numbers } from './numbers.ts'
import { type ActiveRow, type Part, partsOf } from './parts.ts'

export interface Numbering {
  readonly parts: Numbers
  readonly shapes: Numbers
}

export interface KernelPlan {
  readonly parts: readonly (Part & { readonly number: number })[]
  readonly steering: readonly (Steering & { readonly minor: number })[]
  /** True when a part loses outgoing packets, which needs the class that drops them silently. */
  readonly loses: boolean
  readonly numbering: Numbering
}

/**
 * Plans the kernel's state for these link rules. `before` has the numbers in use, so that remaining counters and queues
 * keep theirs.
 */
export function planKernel(rows: readonly ActiveRow[], before: Numbering): KernelPlan {
  const parts = partsOf(rows)
  const steering = steer(parts)
  const numbering = {
    parts: assignNumbers(
      parts.map(({ key }) => key),
      before.parts,
    ),
    shapes: assignNumbers(
      steering.map(({ key }) => key),
      before.shapes,
    ),
  }
  return {
    parts: parts.map(part => ({
      ...part,
      number: required(numbering.parts.get(part.key), 'the number of part', part.key),
    })),
    steering: steering.map(entry => ({
      ...entry,
      minor: required(numbering.shapes.get(entry.key), 'the number of class', entry.key),
    })),
    loses: parts.some(({ direction, link }) => direction === 'out' && !link.drop && (link.loss ?? 0) > 0),
    numbering,
  }
}

export const noNumbers: Numbering = { parts: new Map(), shapes: new Map() }
