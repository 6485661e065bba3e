// Rules between the fields of a fault. Rules about the testnet's nodes are in chaos/check.ts.

import { strategyOfTactic } from '../../api/attack.ts'
import type { Path, RuleViolation } from '../../api/errors.ts'
import { milliseconds } from '../../api/units.ts'
import { secondsText } from '../../foundation/format.ts'
import { actionKinds, kindsIn, type Shape } from '../faults/table.ts'
import { checkFaultTimes } from './check-times.ts'
import { type ChaosExperiment, durationOf, type FaultSpec, MAX_FAULT_MS } from './schema.ts'

/** Shapes without two sides, for which a direction has no meaning. */
const undirected: readonly Shape[] = ['bridge', 'majorities-ring']

export function checkFaults({ spec }: ChaosExperiment): RuleViolation[] {
  const violations: RuleViolation[] = []
  const bound = spec.duration === undefined ? MAX_FAULT_MS : milliseconds(spec.duration)
  const seen = new Map<string, number>()
  for (const [index, item] of spec.faults.entries()) {
    const path: Path = ['spec', 'faults', index]
    const first = seen.get(item.name)
    if (first !== undefined)
      violations.push({
        path: [...path, 'name'],
        message: `\`${item.name}\` is already the name of spec.faults[${first}]`,
        fix: 'give each fault its own name',
      })
    else seen.set(item.name, index)
    violations.push(...checkAction(item, path))
    violations.push(...checkTimes(item, path), ...checkTactic(item, path))
    const repeatsMs = ((item.repeat?.times ?? 1) - 1) * milliseconds(item.repeat?.every ?? '0s')
    const end = milliseconds(item.at ?? '0s') + repeatsMs + milliseconds(durationOf(item) ?? '0s')
    if (end > bound) {
      const run = spec.duration ?? '24h'
      violations.push({
        path: [...path, 'duration'],
        message: `the fault ends ${secondsText(end)} after the start, but the run allows ${run}`,
        fix: `end it within ${run}${spec.duration === undefined ? '' : ' or raise spec.duration'}`,
      })
    }
    if (item.select?.count !== undefined && item.select.percent !== undefined) {
      violations.push({
        path: [...path, 'select', 'percent'],
        message: 'cannot be combined with `count`',
        fix: 'keep one of the two',
      })
    }
  }
  return [...violations, ...checkFaultTimes(spec.faults)]
}

function checkTactic({ attack }: FaultSpec, path: Path): RuleViolation[] {
  if (!attack?.tactic || strategyOfTactic[attack.tactic] === attack.strategy) return []
  return [
    {
      path: [...path, 'attack', 'tactic'],
      message: `\`${attack.tactic}\` is not a tactic of \`${attack.strategy}\``,
      fix: `remove it, or write \`strategy: ${strategyOfTactic[attack.tactic]}\``,
    },
  ]
}

function checkTimes(item: FaultSpec, path: Path): RuleViolation[] {
  const violations: RuleViolation[] = []
  const stagger = item.kill?.stagger ?? item.pause?.stagger
  if (item.run && item.duration !== undefined)
    violations.push({
      path: [...path, 'duration'],
      atKey: true,
      message: 'does not apply to a step, which ends with its command',
      fix: 'remove it; `run.timeout` limits the time',
    })
  if (durationOf(item) === undefined && !item.kill && !item.pause && !item.replace)
    violations.push({
      path,
      message: `\`${item.name}\` needs a duration`,
      fix: 'add for example `duration: 20s`; only a kill, a pause or a replacement may last until the end of the run',
    })
  else if (item.duration === undefined && stagger !== undefined && milliseconds(stagger) > 0)
    violations.push({
      path: [...path, item.kill ? 'kill' : 'pause', 'stagger'],
      message: 'needs a duration: nodes that stay down until the end are stopped together',
      fix: 'remove it, or add a duration',
    })
  if (item.replace?.keep && item.duration !== undefined)
    violations.push({
      path: [...path, 'replace', 'keep'],
      message: 'cannot be combined with a duration, after which the nodes return to their own build',
      fix: 'remove one of the two',
    })
  if (item.kill?.wipe && item.duration === undefined)
    violations.push({
      path: [...path, 'kill', 'wipe'],
      message: 'needs a duration: a node that stays down never comes back without its data',
      fix: 'add a duration, for example `duration: 10s`',
    })
  return violations
}

function checkAction(item: FaultSpec, path: Path): RuleViolation[] {
  const given = kindsIn(item)
  if (given.length === 0)
    return [{ path, message: `does not say what \`${item.name}\` does`, fix: `add one of ${actionKinds.join(', ')}` }]
  if (given.length > 1)
    return [
      {
        path: [...path, given[1]!],
        atKey: true,
        message: `cannot be combined with \`${given[0]}\`: a fault does one thing`,
        fix: 'move it into a separate fault; faults may overlap',
      },
    ]
  const { partition, clock, replace, disk, reorg } = item
  if (reorg?.newBlocks !== undefined && reorg.newBlocks <= reorg.depth)
    return [
      {
        path: [...path, 'reorg', 'newBlocks'],
        message: 'must be more than `depth`, because the longer branch wins',
        fix: `write at least ${reorg.depth + 1}`,
      },
    ]
  if (disk) return checkDisk(disk, [...path, 'disk'])
  if (replace && replace.command === undefined && replace.image === undefined && replace.args === undefined)
    return [
      {
        path: [...path, 'replace'],
        message: 'does not name the other build',
        fix: 'write `command: ./build/node`, or `image: NAME` for a cluster',
      },
    ]
  if (clock && (clock.ahead === undefined) === (clock.behind === undefined)) {
    return [
      {
        path: [...path, 'clock'],
        message: clock.ahead ? 'a clock cannot be ahead and behind' : 'does not say how far the clock is off',
        fix: 'write either `ahead: 1s` or `behind: 1s`',
      },
    ]
  }
  return partition ? checkPartition(item, partition, path) : []
}

function checkDisk({ damage, full, delay, errors }: NonNullable<FaultSpec['disk']>, path: Path): RuleViolation[] {
  const isWhileRunning = full === true || delay !== undefined || errors !== undefined
  if (!damage && !isWhileRunning)
    return [
      {
        path,
        message: 'does not say what is wrong with the disk',
        fix: 'write `full: true`, `delay: 100ms`, `errors: 50%` or `damage`',
      },
    ]
  if (!damage || !isWhileRunning) return []
  return [
    {
      path: [...path, 'damage'],
      atKey: true,
      message:
        'cannot be combined with `full`, `delay` or `errors`, because the node is down while its files are damaged',
      fix: 'move it into a separate fault',
    },
  ]
}

function checkPartition(item: FaultSpec, partition: NonNullable<FaultSpec['partition']>, path: Path): RuleViolation[] {
  const violations: RuleViolation[] = []
  const at: Path = [...path, 'partition']
  const { shape, direction, groups } = partition
  if (shape === 'groups' && !groups)
    violations.push({
      path: at,
      message: 'shape `groups` needs its sides',
      fix: 'add `groups: [[a], [b]]` with names of groups',
    })
  if (shape !== 'groups' && groups)
    violations.push({
      path: [...at, 'groups'],
      atKey: true,
      message: `does not apply to shape \`${shape}\``,
      fix: 'remove it or write `shape: groups`',
    })
  if (partition.each && shape !== 'isolate')
    violations.push({
      path: [...at, 'each'],
      atKey: true,
      message: `does not apply to shape \`${shape}\``,
      fix: 'remove it or write `shape: isolate`',
    })
  if (partition.each === 'alone' && direction !== 'both')
    violations.push({
      path: [...at, 'direction'],
      message: `\`${direction}\` needs exactly two sides`,
      fix: 'write `both`',
    })
  if (shape === 'groups' && item.select)
    violations.push({
      path: [...path, 'select'],
      atKey: true,
      message: 'does not apply to shape `groups`, which lists its sides itself',
      fix: 'remove it',
    })
  if (direction !== 'both' && (undirected.includes(shape) || (groups?.length ?? 2) > 2)) {
    violations.push({
      path: [...at, 'direction'],
      message: `\`${direction}\` needs exactly two sides`,
      fix: 'write `both`',
    })
  }
  const sideOf = new Map<string, number>()
  for (const [side, list] of (groups ?? []).entries()) {
    for (const [position, group] of list.entries()) {
      const other = sideOf.get(group)
      if (other === undefined) sideOf.set(group, side)
      else
        violations.push({
          path: [...at, 'groups', side, position],
          message: `group \`${group}\` is already on side ${other + 1}`,
          fix: 'a node can be on one side only: remove one of the two',
        })
    }
  }
  return violations
}
