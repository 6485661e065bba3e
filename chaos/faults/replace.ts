// `replace` restarts nodes with another build. It took effect when that build was started. Whether the build works is for other
// findings: a release that does not start fails them.

import { z } from 'zod'
import type { OtherBuild } from '../../api/node-action.ts'
import { restartPromises } from '../model/traits.ts'
import { buildFields, haltStory, namesBuild, needsOfBuild, withBuildPrograms } from './families/builds.ts'
import { processEffect } from './families/process-effect.ts'
import { holdProcesses, type Stagger, stagger, staggered } from './families/processes.ts'
import type { FaultType } from './fault-type.ts'

const schema = z.strictObject({
  stagger,
  ...buildFields,
  keep: z
    .boolean()
    .optional()
    .describe(
      'On one machine only: the nodes keep the other build after the run. Not with a `duration`. Default: `false`.',
    ),
})

export const replaceFault: FaultType<typeof schema, Stagger & OtherBuild & { readonly kind: 'replace' }> = {
  meaning:
    'Restarts the selected nodes with another build and the same keys and data, as in a rolling upgrade. They return to their own build when the fault ends. Needs `command`, `image` or `args`.',
  page: {
    title: 'rolling upgrade or downgrade',
    finds:
      'A new build that cannot read the data of the old one, cannot talk to it, or computes another state. With a `duration`, the same for the downgrade.',
    tookEffectWhen:
      'the other build of each target answered or ended during the fault. Without a `duration`, it is enough that the build was started',
    example: { fault: '{ name: roll, replace: { command: ./build/new, stagger: 10s } }' },
    notes: [
      'Without a `duration`, the nodes run the other build until the end of the run, so the verdict is about the upgraded network. If the other build exits, the run fails with its exit code and its last error.',
      'Write `command` for nodes that are processes, and `image` for containers and pods.',
      'For an upgrade at which the old release halts, use [`upgrade`](upgrade.md).',
    ],
    forms: { 'With `command`': { command: 'new' }, 'With `image`': { image: 'new' }, 'With `args`': { args: [] } },
  },
  schema,
  resolve: ({ stagger, ...build }) => ({ kind: 'replace', ...staggered({ stagger }), ...build }),
  mayLast: true,
  suitsServices: true,
  traits: ({ staggerMs, keep, ...build }, when) => ({
    tests: restartPromises,
    process: 'replace',
    needs: keep ? [...needsOfBuild(build), 'keepBuild'] : needsOfBuild(build),
    clientArguments: build.args,
    staggerMs,
    ...(keep && { ends: 'never' }),
    ...(when?.height !== undefined && { halt: { height: when.height } }),
  }),
  rules: (build, { duration }) => [
    [
      !namesBuild(build),
      'replace',
      'does not name the other build',
      'write `command: ./build/node`, or `image: NAME` for containers',
    ],
    [
      build.keep && duration,
      'replace.keep',
      'cannot be combined with a duration, after which the nodes return to their own build',
      'remove one of the two',
    ],
  ],
  withPrograms: withBuildPrograms,
  act: (compiled, run) => {
    const { action } = compiled.fault
    return holdProcesses(compiled, run, {
      inject: (node, until) => run.processes.replace(node, until, action),
      prolong: action.keep ? undefined : (node, until) => run.processes.extendBuild(node, until),
      lift: async node => (action.keep ? undefined : await run.processes.restore(node)),
    })
  },
  effect: (history, window) => {
    const effect = processEffect(history, window)
    const story = haltStory(history, window)
    return effect.holds && story ? { ...effect, text: `${effect.text}: ${story}` } : effect
  },
  search: { extras: ['stagger'] },
}
