// Reads the steps of our workflows and of the action, and runs them as GitHub's runner does.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { $, type ProcessOutput } from 'zx'

export interface WorkflowStep {
  readonly id?: string
  readonly uses?: string
  readonly run?: string
  readonly env?: Readonly<Record<string, string>>
  readonly with?: Readonly<Record<string, string>>
}

/** Returns all steps in a file of the repository, in their order. */
export function readWorkflowSteps(path: string): WorkflowStep[] {
  const { jobs, runs } = parse(readFileSync(join(import.meta.dirname, '../..', path), 'utf8'))
  return Object.values<{ steps?: WorkflowStep[] }>(jobs ?? { runs }).flatMap(({ steps = [] }) => steps)
}

interface StepContext {
  readonly cwd: string
  /** Replaces the step's own variables. */
  readonly env: NodeJS.ProcessEnv
  /** The values of names such as `inputs.testnet`. An expression has the value of its first name here, or is empty. */
  readonly values: Readonly<Record<string, string>>
}

export function runWorkflowStep(step: WorkflowStep, { cwd, env, values }: StepContext): Promise<ProcessOutput> {
  const evaluate = (expression: string) => expression.match(/[\w.]+/g)?.find(name => name in values)
  const own = Object.entries(step.env ?? {}).map(([name, text]) => [
    name,
    text.replace(/\$\{\{(.*?)\}\}/g, (_, expression) => values[evaluate(expression) ?? ''] ?? ''),
  ])
  const options = { cwd, env: { ...process.env, ...Object.fromEntries(own), ...env }, quiet: true, nothrow: true }
  return $(options)`bash --noprofile --norc -eo pipefail -c ${step.run}`
}
