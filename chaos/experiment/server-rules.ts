// The rules of a ChaosExperiment for the API server. Only the operator checks shapes against the testnet's groups, time zones, the
// units and fault names of limits, and whether a schedule has a date that exists.

import { strategyOfTactic } from '../../api/attack.ts'
import type { KindRules, Rule } from '../../api/check/rules.ts'
import { CRON_PATTERN } from '../../api/cron.ts'
import { onlyOwnTestnets, TESTNET } from '../../api/experiment-matrix.ts'
import { actionKinds } from '../faults/table.ts'
import { boundNames, type Figure, figureNames, figures } from './limits.ts'
import { experimentSpecSchema, MAX_SERIES_NAME } from './schema.ts'

const FAULT = 'spec.faults[]'
const LIMIT = 'spec.limits[]'
const given = actionKinds.map(kind => `has(self.${kind})`)

const optional = ['testnetVersion', 'duration', 'seed', 'limits', 'schedule', 'repeat', 'matrix']
const fixed = Object.keys(experimentSpecSchema.shape)
  .filter(name => name !== 'abort' && name !== 'suspend')
  .map(name =>
    optional.includes(name)
      ? `has(self.${name}) == has(oldSelf.${name}) && (!has(self.${name}) || self.${name} == oldSelf.${name})`
      : `self.${name} == oldSelf.${name}`,
  )

/** The positions of the names that are compared on each side. Comparing all would cost an API server too much; the operator does that. */
const COMPARED_NAMES = '[0, 1]'

/** Returns the rule that a limit has the field only with the figures for which it makes sense. */
function onlyForFigures(field: string, applies: (figure: Figure) => boolean): Rule {
  const names = figureNames.filter(applies)
  return {
    path: LIMIT,
    rule: `!has(self.${field}) || self.figure in ${JSON.stringify(names)}`,
    message: `applies only to ${names.join(', ')}`,
    fieldPath: `.${field}`,
  }
}

const rules: readonly Rule[] = [
  ...boundNames.map(bound => onlyForFigures(bound, figure => figures[figure].bounds.includes(bound))),
  onlyForFigures('select', figure => figures[figure].isPerNode),
  {
    path: LIMIT,
    rule: boundNames.map(bound => `has(self.${bound})`).join(' || '),
    message: `a limit needs a bound: give one of ${boundNames.join(', ')}`,
  },
  {
    path: FAULT,
    rule: `[${given.join(', ')}].filter(given, given).size() == 1`,
    message: `a fault does exactly one thing: give one of ${actionKinds.join(', ')}`,
  },
  {
    path: FAULT,
    rule: '!has(self.at) || !has(self.when)',
    message: 'cannot be combined with at: keep one of the two',
    fieldPath: '.when',
  },
  {
    path: FAULT,
    rule: 'has(self.duration) || has(self.reorg) || has(self.run) || has(self.kill) || has(self.pause) || has(self.replace)',
    message: 'only a kill, a pause or a replacement may last until the end of the run: add a duration',
    fieldPath: '.duration',
  },
  {
    path: FAULT,
    rule: '!has(self.run) || !has(self.duration)',
    message: 'does not apply to a step, which ends with its command: remove it, or set run.timeout',
    fieldPath: '.duration',
  },
  ...[`${FAULT}.run`, 'spec.heal.checks[]'].map(path => ({
    path,
    rule: 'has(self.image)',
    message: 'is missing: in a cluster, name the image in which the command runs',
    fieldPath: '.image',
  })),
  {
    path: `${FAULT}.when`,
    rule: 'has(self.height) ? !has(self.event) : has(self.event) || has(self.after)',
    message: 'a fault waits for a height or an event, for the end of another fault (after), or for both in turn',
  },
  {
    path: FAULT,
    rule: '!has(self.repeat) || ((has(self.duration) || has(self.run)) && (has(self.repeat.every) ? duration(self.repeat.every) > duration(has(self.run) ? self.run.timeout : self.duration) : has(self.when) && has(self.when.event)))',
    message: 'needs a duration, and a longer period in every; only with when.event the period may be omitted',
    fieldPath: '.repeat',
  },
  {
    path: FAULT,
    rule: "!has(self.select) || !has(self.select.pick) || self.select.pick != 'event-node' || (has(self.when) && has(self.when.event))",
    message: 'event-node needs an event: add when.event',
    fieldPath: '.select.pick',
  },
  {
    path: `${FAULT}.select`,
    rule: '!has(self.percent) || !has(self.count)',
    message: 'cannot be combined with count: keep one of the two',
    fieldPath: '.percent',
  },
  {
    path: `${FAULT}.reorg`,
    rule: '!has(self.newBlocks) || self.newBlocks > self.depth',
    message: 'must be more than depth, because the longer branch wins',
    fieldPath: '.newBlocks',
  },
  {
    path: `${FAULT}.clock`,
    rule: 'has(self.ahead) != has(self.behind)',
    message: 'a clock is either ahead or behind: give one of the two',
  },
  {
    path: `${FAULT}.disk`,
    rule: 'has(self.damage) != ((has(self.full) && self.full) || has(self.delay) || has(self.errors))',
    message: 'give either damage, or any of full, delay and errors',
  },
  ...Object.entries(strategyOfTactic).map(([tactic, strategy]) => ({
    path: `${FAULT}.attack`,
    rule: `!has(self.tactic) || self.tactic != '${tactic}' || self.strategy == '${strategy}'`,
    message: `${tactic} is a tactic of the strategy ${strategy}`,
    fieldPath: '.tactic',
  })),
  {
    path: 'spec',
    rule: "self.faults.filter(f, has(f.attack)).size() <= (self.expect == 'apart' ? 0 : 1)",
    message: 'an experiment has at most one attack, and none with expect: apart',
    fieldPath: '.faults',
  },
  {
    path: `${FAULT}.replace`,
    rule: 'has(self.image)',
    message: 'is missing: in a cluster, name the image of the other build',
    fieldPath: '.image',
  },
  {
    path: `${FAULT}.replace`,
    rule: '!has(self.args)',
    message: 'works on one machine only, because a pod keeps its arguments: put them into the other image',
    fieldPath: '.args',
  },
  {
    path: `${FAULT}.replace`,
    rule: '!has(self.keep) || !self.keep',
    message: 'works on one machine only, because the operator restores the image: change the image of the Testnet',
    fieldPath: '.keep',
  },
  {
    path: `${FAULT}.partition`,
    rule: "(self.shape == 'groups') == has(self.groups)",
    message: 'shape groups lists its sides under groups, and no other shape does',
    fieldPath: '.groups',
  },
  {
    path: `${FAULT}.partition`,
    rule: `!has(self.groups) || self.groups.all(side, ${COMPARED_NAMES}.all(i, i >= size(side) || self.groups.exists_one(other, ${COMPARED_NAMES}.exists(j, j < size(other) && other[j] == side[i]))))`,
    message: 'a node can be on one side only: name each group once',
    fieldPath: '.groups',
  },
  {
    path: 'spec.schedule.cron',
    rule: `self.lowerAscii().matches('${CRON_PATTERN}')`,
    message: 'write minute, hour, day of month, month and day of week, for example 30 3 * * *',
  },
  {
    path: FAULT,
    rule: "!has(self.partition) || self.partition.shape != 'groups' || !has(self.select)",
    message: 'does not apply to shape groups, which lists its sides itself',
    fieldPath: '.select',
  },
  {
    path: `${FAULT}.partition`,
    rule: "self.direction == 'both' || (!(self.shape in ['bridge', 'majorities-ring']) && (!has(self.groups) || size(self.groups) == 2))",
    message: 'a direction needs exactly two sides: write both',
    fieldPath: '.direction',
  },
  {
    path: 'spec',
    rule: "self.faults.all(f, duration(has(f.at) ? f.at : '0s') + duration(has(f.duration) ? f.duration : '0s') <= duration(has(self.duration) ? self.duration : '24h'))",
    message: 'a fault ends after the run: end it earlier or raise spec.duration',
    fieldPath: '.faults',
  },
  {
    path: 'spec',
    rule: `(has(self.schedule) && has(oldSelf.schedule)) || [${fixed.join(', ')}].all(same, same)`,
    message: 'is immutable except for `abort`: create a new experiment for another run',
  },
  {
    path: 'spec',
    rule: '!has(oldSelf.schedule) || self.testnet == oldSelf.testnet',
    message: 'a schedule stays with its testnet: create another schedule under another name',
    fieldPath: '.testnet',
  },
  {
    path: '',
    rule: '!has(oldSelf.spec.schedule) || !has(oldSelf.status) || !has(oldSelf.status.endedAt) || self.spec.abort != oldSelf.spec.abort || self.spec == oldSelf.spec',
    message: 'this schedule has ended, so a change would have no effect: create another schedule under another name',
    fieldPath: '.spec',
  },
  {
    path: 'spec',
    rule: '!has(self.suspend) || !self.suspend || has(self.schedule)',
    message: 'applies only to a schedule: remove it, or end the experiment with abort',
    fieldPath: '.suspend',
  },
  {
    path: '',
    rule: `!(has(self.spec.schedule) || has(self.spec.repeat) || has(self.spec.matrix)) || size(self.metadata.name) <= ${MAX_SERIES_NAME}`,
    message: `with schedule, repeat or matrix a name has at most ${MAX_SERIES_NAME} characters, because its runs get longer names`,
    fieldPath: '.metadata.name',
  },
  {
    path: 'spec.matrix[].field',
    rule: `!self.startsWith('${TESTNET}')`,
    message: `${onlyOwnTestnets.message}: ${onlyOwnTestnets.fix}`,
  },
  {
    path: 'spec',
    rule: '!oldSelf.abort || self.abort',
    message: 'cannot be undone: the run has ended; create a new experiment',
    fieldPath: '.abort',
  },
]

export const experimentRules: KindRules = {
  rules,
  listKeys: {
    'spec.faults': ['name'],
    'spec.faults[].partition.groups[]': [],
    'spec.heal.checks': ['name'],
    'spec.matrix': ['field'],
    'status.conditions': ['type'],
  },
}
