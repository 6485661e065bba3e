// `replace` restarts nodes with another build. It took effect if that build was started. Other findings judge whether
// the build works, and a release that does not start fails them.

import { z } from 'zod'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import { releaseName } from '../../../api/testnet/releases.ts'
import { isLasting } from '../../model/network/link-rules.ts'
import { restartPromises } from '../../model/traits.ts'
import {
  buildFields,
  buildText,
  giveBuildForGood,
  haltStory,
  namesBuild,
  needsOfBuild,
  withBuildPrograms,
} from '../families/builds.ts'
import { processEffect } from '../families/process-effect.ts'
import { keepProcessFault, type Stagger, stagger, staggered } from '../families/processes.ts'
import { canGetRelease, hasNodesToChange } from '../families/releases.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({
  stagger,
  release: releaseName
    .optional()
    .describe(
      "One of the Testnet's `releases`, in place of `command`, `image` and `args`. Without a `duration` the nodes keep it, also in later stages.",
    ),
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
    'Restarts the selected nodes with another build and the same keys and data, as in a rolling upgrade. They return to their own build when the fault ends. Needs `release`, `command`, `image` or `args`.',
  page: {
    title: 'rolling upgrade or downgrade',
    finds:
      'A new build that cannot read the data of the old one, cannot talk to it, or computes another state. With a `duration`, the same for the downgrade.',
    tookEffectWhen:
      'the other build of each target answered or ended during the fault. Without a `duration`, it is enough that the build was started',
    example: { fault: '{ name: roll, replace: { command: ./build/new, stagger: 10s } }' },
    notes: [
      'Without a `duration`, the nodes run the other build until the end of the run, so the verdict is about the upgraded network. If the other build exits, the run fails with its exit code and its last error.',
      'With a `release` and no `duration`, nodes on one machine keep that release after the run.',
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
    release: build.release,
    ...(build.release && { searchKind: build.release === 'next' ? 'rollingUpgrade' : 'downgrade' }),
    staggerMs,
    ...(keep && { ends: 'never' }),
    // A change of the build at a given height may be an upgrade, so the old build is allowed to halt there.
    ...(when?.height !== undefined && !build.release && { halt: { height: when.height } }),
  }),
  rules: (build, { duration }) => [
    [
      !namesBuild(build) && !build.release,
      'replace',
      'does not name the other build',
      'write `release: next`, `command: ./build/node`, or `image: NAME` for containers',
    ],
    [
      build.release && (namesBuild(build) || build.keep !== undefined),
      'replace.release',
      'cannot be combined with `command`, `image`, `args` or `keep`',
      'write the build into `spec.releases` of the Testnet',
    ],
    [
      build.keep && duration,
      'replace.keep',
      'cannot be combined with a duration, after which the nodes return to their own build',
      'remove one of the two',
    ],
  ],
  canSelect: canGetRelease,
  testnetRules: (compiled, setting) => [hasNodesToChange(compiled, setting)],
  withPrograms: withBuildPrograms,
  act: (compiled, run) => {
    const { action } = compiled.fault
    // The previous release may be unable to start on the data of the next one, so the end of the run does not undo
    // that change.
    const keep = action.keep || (action.release !== undefined && isLasting(compiled))
    return keepProcessFault(compiled, run, {
      inject: (node, until) =>
        keep ? giveBuildForGood(run, node, until, action) : run.processes.replace(node, until, action),
      prolong: keep ? undefined : (node, until) => run.processes.extendBuild(node, until),
      lift: async node => (action.keep ? undefined : await run.processes.restore(node)),
    })
  },
  effect: (history, window) => {
    const effect = processEffect(history, window)
    const { action } = window.compiled.fault
    const detail = action.release ? `they got ${buildText(action)}` : haltStory(history, window)
    return effect.holds && detail ? { ...effect, text: `${effect.text}: ${detail}` } : effect
  },
  search: { extras: ['stagger'] },
}
