// `run` is a step: a command of the user among the faults.

import { z } from 'zod'
import type { UserCommand } from '../../api/experiment/commands.ts'
import { commandFields, needsImage, resolveCommand } from '../../api/experiment/commands.ts'
import { commandEndText, commandRunOf } from '../history/command-runs.ts'
import { endOf } from '../model/network/link-rules.ts'
import { COMMAND_START_MS } from '../model/run-length.ts'
import { consensusPromises } from '../model/traits.ts'
import type { ActionValues } from '../model/values.ts'
import type { FaultType } from './fault-type.ts'

const schema = z.strictObject(commandFields)

type StepAction = UserCommand & { readonly kind: 'run' }

export const isStep = (action: ActionValues): action is StepAction => action.kind === 'run'

/** Returns the command of a fault as the file has it. The list is empty unless the fault is a step. */
export const writtenCommand = ({ run }: { readonly run?: z.infer<typeof schema> }): string[] => run?.command ?? []

export const runStepFault: FaultType<typeof schema, StepAction> = {
  meaning:
    'Runs your own command as a step (docs/guides/own-checks.md). The URLs in its environment lead to the first selected node that is running. If the command fails, the run is inconclusive. Not with `duration`.',
  page: {
    title: 'your own command as a step',
    finds:
      'Bugs that need your own workload during a fault, such as transfers, a deployment or a change of the validators. Let one of `spec.checks` judge the outcome.',
    tookEffectWhen: 'its command ended with exit code 0',
    example: { file: 'examples/commands/transfers.yaml', on: 'examples/quickstart.yaml' },
    notes: [
      'The command gets the variables that `trellis env` prints, such as `TRELLIS_RPC_URL`.',
      'In a cluster it needs an `image` that contains the command. The author of the experiment must be allowed to read Secrets and to create pods.',
    ],
  },
  schema,
  resolve: fields => ({ kind: 'run', ...resolveCommand(fields) }),
  timeLimit: { of: ({ timeout }) => timeout, inCel: 'self.run.timeout' },
  traits: () => ({ tests: consensusPromises, commands: 'beside-nodes', extraMs: COMMAND_START_MS }),
  rules: (_, { duration }) => [
    [
      duration,
      'duration',
      'does not apply to a step, which ends with its command',
      'remove it; `run.timeout` limits the time',
    ],
  ],
  serverRules: {
    rules: [
      {
        path: 'spec.faults[]',
        rule: '!has(self.run) || !has(self.duration)',
        message: 'does not apply to a step, which ends with its command: remove it, or set run.timeout',
        fieldPath: '.duration',
      },
      needsImage('spec.faults[].run'),
    ],
  },
  // The heal is measured from the end of the last fault or step, so a step after all faults makes it look short.
  warnings: ({ fault }, { all }) => {
    const others = all.filter(({ traits }) => traits.commands !== 'beside-nodes')
    return [
      others.length > 0 &&
        fault.atMs >= endOf(others) &&
        'it runs after all faults, and `heal.within` counts from its end: to test the healed chain, use `checks`',
    ]
  },
  withPrograms: (fields, find) => find.command(fields),
  act: ({ fault }, run) => run.step(fault.action),
  effect: ({ record }, { record: { fault } }) => {
    const run = commandRunOf(record, fault)
    const text = `the step ${fault} ${run ? commandEndText(run) : 'did not run'}`
    return { holds: run?.exitCode === 0 || null, text, lines: [], figures: {} }
  },
  search: { shrinkableTargets: () => [] },
}
