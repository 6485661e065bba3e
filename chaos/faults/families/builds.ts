// Shared code of `replace` and `upgrade`, the faults that give nodes another build: another program, image, arguments
// or release.

import { z } from 'zod'
import type { Ability } from '../../../api/abilities.ts'
import { image } from '../../../api/cluster/pod-settings.ts'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { haltHeightOf } from '../../history/nodes/halts.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { endOf } from '../../model/network/link-rules.ts'
import { usualWaitMs } from '../../model/run-length.ts'
import type { FaultRun } from '../fault-run.ts'
import type { ProgramFinder } from '../fault-type.ts'

export const buildFields = {
  command: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe('For nodes that are processes: the other binary, a name in PATH or a path relative to this file.'),
  image: image.optional().describe('For nodes in containers or pods: the other image.'),
  args: z
    .array(z.string().min(1).max(4_096))
    .max(63)
    .optional()
    .describe('Arguments that replace `client.args`. They follow those of the preset or of `exec.command`.'),
}

export const namesBuild = ({ command, image, args }: OtherBuild): boolean => Boolean(command ?? image ?? args)

/**
 * Returns the abilities that a build needs. A build that names both a program and an image suits both processes and
 * containers.
 */
export function needsOfBuild({ command, image, args }: OtherBuild): Ability[] {
  const needs: Ability[] = []
  if (command && !image) needs.push('replaceProgram')
  if (image && !command) needs.push('replaceImage')
  if (args) needs.push('replaceArgs')
  return needs
}

/** Returns the fields with the absolute paths of the programs that they name. */
export const withBuildPrograms = <Fields extends OtherBuild>(fields: Fields, find: ProgramFinder): Fields => ({
  ...fields,
  ...(fields.args && { args: find.buildArguments(fields.args) }),
  ...find.build(fields),
})

/**
 * Gives the node a build that it keeps. If another fault has killed the node, this waits until it is back, and rejects
 * if it stays down.
 */
export async function giveBuildForGood(run: FaultRun, node: string, until: number, build: OtherBuild) {
  const { net, processes, signal } = run
  for (;;) {
    const acted = await processes.replace(node, until, { ...build, keep: true })
    if (acted.pid !== null || !net.isDown(node)) return acted
    const isBack = await net.sampler.until(
      () => !net.isDown(node) || undefined,
      run.now() + endOf(net.compiled) + usualWaitMs(net.testnet),
      signal,
    )
    if (!isBack) throw new Error('another fault keeps it down')
  }
}

/** Returns the images that these faults give to nodes. */
export const buildImagesOf = (
  faults: readonly { replace?: OtherBuild | undefined; upgrade?: OtherBuild | undefined }[],
) => new Set(faults.flatMap(({ replace, upgrade }) => (replace ?? upgrade)?.image ?? []))

/**
 * Describes which targets halted at which height, and what they ran afterwards. Returns undefined if none halted and
 * none was expected to.
 */
export function haltStory(history: RunHistory, { compiled, record, from }: Window<OtherBuild>): string | undefined {
  const halts = history.halts.filter(({ fault }) => fault === record.fault)
  const [firstHalt] = halts
  if (!firstHalt) {
    if (haltHeightOf(compiled, history.record) === undefined) return undefined
    return `${history.halts.some(halt => halt.from <= from) ? 'none of them' : 'no node'} had halted`
  }
  const waits = halts.map(({ node, height, from }) => {
    const next = timelineOf(history, node).answers.find(({ at, chain }) => at > from && chain.height > height)
    return { node, ms: (next?.at ?? Infinity) - from }
  })
  const stuck = waits.flatMap(({ node, ms }) => (ms === Infinity ? node : []))
  const how = firstHalt.restartsItself ? 'without a swap' : `with ${buildText(compiled.fault.action)}`
  const then =
    stuck.length > 0
      ? `${listed(stuck)} did not go on ${how}`
      : `went on ${how} within ${span(Math.max(...waits.map(({ ms }) => ms)))}`
  const halted = halts.map(({ node }) => node)
  const others = compiled.targets.filter(node => !halted.includes(node))
  const heights = listed([...new Set(halts.map(({ height }) => `${height}`))])
  return `${listed(halted)} halted at height ${heights}, and ${then}${others.length > 0 ? `; ${listed(others)} had not halted` : ''}`
}

export function buildText({ release, command, image, args }: OtherBuild): string {
  if (release) return `the ${release} release`
  const program = [command, image].filter(Boolean).join(' or ')
  return [program, args && `the arguments [${args.join(' ')}]`].filter(Boolean).join(' and ')
}
