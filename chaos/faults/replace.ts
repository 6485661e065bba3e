// `replace` restarts nodes with another build. It took effect when that build was started. Whether the build works is for other
// findings: a release that does not start fails them.

import { z } from 'zod'
import { image } from '../../api/pod-settings.ts'
import { span } from '../../foundation/format.ts'
import { highestHead } from '../convergence.ts'
import { staggerOf } from '../link-rules.ts'
import type { Build } from '../runner/target.ts'
import type { RunHistory, Window } from '../verdict/history/history.ts'
import { highestSoFar } from '../verdict/history/rounds.ts'
import { processEffect } from './families/process-effect.ts'
import type { Stagger } from './families/processes.ts'
import { holdProcesses, stagger, staggered } from './families/processes.ts'
import type { FaultType } from './fault-type.ts'
import { haltsOf, hitsAllValidators } from './upgrade-halts.ts'

const schema = z.strictObject({
  stagger,
  command: z
    .string()
    .min(1)
    .max(4_096)
    .optional()
    .describe('On one machine: the other binary, a name in PATH or a path relative to this file.'),
  image: image.optional().describe('On Kubernetes, where it is required: the other container image.'),
  args: z
    .array(z.string().min(1).max(4_096))
    .max(63)
    .optional()
    .describe(
      'On one machine only: arguments that replace `client.args`. They follow those of the preset or of `exec.command`.',
    ),
  keep: z
    .boolean()
    .optional()
    .describe(
      'On one machine only: the nodes keep the other build after the run. Not with a `duration`. Default: `false`.',
    ),
})

export const replaceFault: FaultType<typeof schema, Stagger & Build & { readonly kind: 'replace' }> = {
  meaning:
    'Restarts the selected nodes with another build and the same keys and data, to test an upgrade. They return to their own build when the fault ends. Needs `command`, `image` or `args`.',
  schema,
  resolve: ({ stagger, ...build }) => ({ kind: 'replace', ...staggered({ stagger }), ...build }),
  mayLast: true,
  suitsServices: true,
  traits: ({ staggerMs, keep = false }) => ({ endsProcess: true, changesBuild: true, outlastsRun: keep, staggerMs }),
  rules: ({ command, image, args, keep }, { duration }) => [
    [
      !(command ?? image ?? args),
      'replace',
      'does not name the other build',
      'write `command: ./build/node`, or `image: NAME` for a cluster',
    ],
    [
      keep && duration,
      'replace.keep',
      'cannot be combined with a duration, after which the nodes return to their own build',
      'remove one of the two',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[].replace',
        rule: 'has(self.image)',
        message: 'is missing: in a cluster, name the image of the other build',
        fieldPath: '.image',
      },
      {
        path: 'spec.faults[].replace',
        rule: '!has(self.args)',
        message: 'works on one machine only, because a pod keeps its arguments: put them into the other image',
        fieldPath: '.args',
      },
      {
        path: 'spec.faults[].replace',
        rule: '!has(self.keep) || !self.keep',
        message: 'works on one machine only, because the operator restores the image: change the image of the Testnet',
        fieldPath: '.keep',
      },
    ],
  },
  localRules: ({ command, image }, isSimulated) => [
    isSimulated
      ? [true, 'replace', 'runs another build of the nodes, which cannot be simulated', 'leave out --simulated']
      : [
          image && !command,
          'replace',
          'names no program, and nodes on this machine have no images',
          'add `command: ./build/node`',
        ],
  ],
  withPrograms: (fields, find) => ({
    ...fields,
    ...(fields.args && { args: find.buildArguments(fields.args) }),
    ...(fields.command && { command: find.build(fields.command) }),
  }),
  act: (compiled, run) => {
    const { action } = compiled.fault
    return holdProcesses(compiled, run, {
      inject: (node, until) => run.processes.replace(node, until, action),
      lift: async node => (action.keep ? undefined : await run.processes.restore(node)),
    })
  },
  tookEffectWhen:
    'the other build of each target answered or ended while the fault was in force. Without a `duration`, also when it was started and the node is silent at the end',
  effect: (history, window) => {
    const effect = processEffect('replace', history, window)
    return effect.holds ? { ...effect, text: effect.text + haltText(history, window) } : effect
  },
  extras: ['stagger'],
}

/** Says where the chain stopped and went on, for an upgrade of all validators at one height; empty for any other. */
function haltText(history: RunHistory, window: Window): string {
  const { rounds, nodes } = history
  const { compiled, from } = window
  const height = compiled.fault.when?.height
  if (height === undefined || !hitsAllValidators(compiled, nodes)) return ''
  if (staggerOf(compiled) > 0 && haltsOf(history, window).length === 0) return ''
  const after = rounds.filter(({ at, views }) => at > from && views.length > 0)
  // The old release may have ended before a sample showed its last block.
  const stoppedAt = Math.max(highestSoFar(rounds)(from), Math.min(height, highestHead(after[0])))
  const next = after.find(round => highestHead(round) > stoppedAt)
  const then = next ? `went on at ${stoppedAt + 1}, ${span(next.at - from)} after the swap` : 'did not go on'
  return `; the chain stopped at height ${stoppedAt} and ${then}`
}
