// The CEL rules with which the Kubernetes API server validates a ChaosExperiment. The rest is left to the operator:
// partition shapes against the testnet's groups, time zones, the units and fault names in limits, and whether a
// schedule's date exists.

import type { KindRules, Rule } from '../../api/check/cluster/rules.ts'
import { needsImage } from '../../api/experiment/commands.ts'
import { CRON_PATTERN } from '../../api/experiment/cron.ts'
import { onlyOwnTestnets, TESTNET } from '../../api/experiment/vary.ts'
import { listed } from '../../foundation/text/listed.ts'
import { allFaultTypes, faultKinds, lastingKinds } from '../faults/table.ts'
import { boundNames, type Figure, figureNames, figures } from '../model/limits.ts'
import { experimentSpecSchema, MAX_SERIES_NAME } from './schema.ts'

const FAULT = 'spec.faults[]'
const LIMIT = 'spec.limits[]'
const hasKinds = faultKinds.map(kind => `has(self.${kind})`)

const timeLimits = allFaultTypes.flatMap(({ kind, timeLimit }) => (timeLimit ? [{ kind, ...timeLimit }] : []))
/** This CEL expression is true if a fault has a `duration`, or a kind with a time limit of its own. */
const ends = ['duration', ...timeLimits.map(({ kind }) => kind)].map(field => `has(self.${field})`).join(' || ')
/** This CEL expression gives the longest time that such a fault lasts. */
const length = `${timeLimits.map(({ kind, inCel }) => `has(self.${kind}) ? ${inCel} : `).join('')}self.duration`

/** These CEL expressions say, one for each field that is immutable, that an update has left the field as it was. */
const unchangedFields = Object.keys(experimentSpecSchema.shape)
  .filter(name => name !== 'abort' && name !== 'suspend')
  .map(name => `has(self.${name}) == has(oldSelf.${name}) && (!has(self.${name}) || self.${name} == oldSelf.${name})`)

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
    rule: `[${hasKinds.join(', ')}].filter(given, given).size() == 1`,
    message: `a fault does exactly one thing: give one of ${faultKinds.join(', ')}`,
  },
  {
    path: FAULT,
    rule: '!has(self.at) || !has(self.when)',
    message: 'cannot be combined with at: keep one of the two',
    fieldPath: '.when',
  },
  {
    path: FAULT,
    rule: [ends, ...lastingKinds.map(kind => `has(self.${kind})`)].join(' || '),
    message: `only ${listed(lastingKinds)} may last until the end of the run: add a duration`,
    fieldPath: '.duration',
  },
  needsImage('spec.workload'),
  { ...needsImage('spec.checks[]'), rule: '!has(self.command) || has(self.image)' },
  {
    path: 'spec.checks[]',
    rule: 'has(self.request) ? !has(self.command) && has(self.node) != has(self.request.url) : has(self.command)',
    message: 'a check has either a command, or a request with one of node and request.url',
  },
  {
    path: `${FAULT}.when`,
    rule: '[has(self.height), has(self.boundary), has(self.event)].filter(given, given).size() in (has(self.after) ? [0, 1] : [1])',
    message:
      'a fault waits for a height, a boundary or an event, for the end of another fault (after), or for both in turn',
  },
  {
    path: FAULT,
    rule: `!has(self.repeat) || ((${ends}) && (has(self.repeat.every) ? duration(self.repeat.every) > duration(${length}) : has(self.when) && (has(self.when.event) || has(self.when.boundary))))`,
    message:
      'needs a duration, and a longer period in every; only with when.event or when.boundary the period may be omitted',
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
    path: 'spec.schedule.cron',
    rule: `self.lowerAscii().matches('${CRON_PATTERN}')`,
    message: 'write minute, hour, day of month, month and day of week, for example 30 3 * * *',
  },
  {
    path: 'spec',
    rule: "self.faults.all(f, duration(has(f.at) ? f.at : '0s') + duration(has(f.duration) ? f.duration : '0s') <= duration(has(self.duration) ? self.duration : '24h'))",
    message: 'a fault ends after the run: end it earlier or raise spec.duration',
    fieldPath: '.faults',
  },
  {
    path: 'spec',
    rule: `(has(self.schedule) && has(oldSelf.schedule)) || [${unchangedFields.join(', ')}].all(same, same)`,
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
    rule: `!(has(self.spec.schedule) || has(self.spec.repeat) || has(self.spec.variations)) || size(self.metadata.name) <= ${MAX_SERIES_NAME}`,
    message: `with schedule, repeat or variations a name has at most ${MAX_SERIES_NAME} characters, because its runs get longer names`,
    fieldPath: '.metadata.name',
  },
  {
    path: 'spec.variations',
    rule: `self.all(field, !field.startsWith('${TESTNET}'))`,
    message: `a path with ${TESTNET} ${onlyOwnTestnets.message}: ${onlyOwnTestnets.fix}`,
  },
  {
    path: 'spec',
    rule: '!oldSelf.abort || self.abort',
    message: 'cannot be undone: the run has ended; create a new experiment',
    fieldPath: '.abort',
  },
]

export const experimentRules: KindRules = {
  // The defaults would fill half a screen of `kubectl describe`.
  omitsDefaults: true,
  rules: [...rules, ...allFaultTypes.flatMap(({ serverRules }) => serverRules?.rules ?? [])],
  listKeys: {
    'spec.faults': ['name'],
    ...Object.assign({}, ...allFaultTypes.map(({ serverRules }) => serverRules?.listKeys)),
    'spec.checks': ['name'],
    'status.conditions': ['type'],
  },
}
