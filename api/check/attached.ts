// The rules of a Testnet that lists or selects its nodes, because somebody else has configured them. Such a Testnet may
// have only the fields that Trellis can honour for those nodes.
// A field is *honoured* if Trellis acts on it. Any other field must keep its default.

import { describeApi } from '../../clients/families/specs.ts'
import { apiSettingsOf, isExpression, mappedUrl, standardApis } from '../client/client-api.ts'
import { hasOwnQuery, sendsTransactions } from '../client/exec.ts'
import { fill } from '../client/placeholders.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import { valueAt } from '../parsing/explain.ts'
import {
  attachedPlaceholders,
  cutsOneLink,
  type ListedNode,
  listedNodeValues,
  maySend,
  pathPrefixOf,
  undoCommands,
} from '../testnet/attached.ts'
import { isProducer } from '../testnet/roles.ts'
import { type Testnet, type TestnetGroup, testnetSpecSchema } from '../testnet/testnet.ts'
import { checkAlarmSettings } from './clients/alarms.ts'
import { checkClientApi } from './clients/client-api.ts'
import { checkQuery } from './clients/exec.ts'
import { checkTexts } from './clients/placeholders.ts'
import { checkPodReading } from './cluster/pods.ts'
import { when } from './when.ts'

type Spec = Testnet['spec']

/**
 * Trellis honours these fields however the nodes are named. The paths begin below `spec`, and omit the index of a
 * group.
 */
const alwaysHonoured = [
  'seed',
  'ttl',
  'releases',
  'load.rate',
  'load.payload',
  'load.limit',
  'load.generator',
  'network.topology.shape',
  ...['protocol', 'blockInterval', 'finality', 'promises', 'calendar'].map(field => `chain.${field}`),
  ...['name', 'role', 'count', 'weight', 'peers', 'nodes'].map(field => `groups.${field}`),
  'groups.client.settingsFiles',
  ...['api', 'status', 'watch', 'submit', 'lookup', 'read', 'accounts', 'startTimeout'].map(
    field => `groups.client.exec.${field}`,
  ),
]
const execPaths = (...fields: string[]): string[] => fields.map(field => `groups.client.exec.${field}`)
/** Trellis honours these further fields if the groups name their nodes with `nodes`, `containers` or `pods`. */
const honouredWith = {
  nodes: ['groups.commands'],
  containers: ['groups.containers', ...execPaths('cleanExitCodes', 'stopTimeout', 'alarms')],
  pods: [
    'groups.pods',
    'suspend',
    'defaults.pod',
    'defaults.resources',
    'chaos.runnerPod',
    ...execPaths('cleanExitCodes', 'stopTimeout', 'stopSignal'),
  ],
}
const honouredWithCompose = [
  'compose',
  'dependsOn',
  'bridges',
  'scripts',
  'chaos.watchWrites',
  'chaos.coverage',
  'chaos.coveredPackages',
  'chaos.differences',
  'groups.client.dataPaths',
  ...execPaths('stopSignal', 'keep', 'stored', 'validators'),
]
const NOT_HERE = 'does not apply to nodes that Trellis has not configured'
const NAME_THE_API = 'say how the nodes are read, for example with `client: { exec: { api: cometbft } }` in each group'

const PAYING_APIS = standardApis
  .flatMap(name => (describeApi(name).paysFromAccounts ? `\`api: ${name}\`` : []))
  .join(' or ')

/** Returns the violations with `path` put before each of their paths. */
const below = (path: Path, violations: readonly RuleViolation[]): RuleViolation[] =>
  violations.map(each => ({ ...each, path: [...path, ...each.path] }))

/** Returns the field with which every group of the testnet must name its nodes. */
function nodeSourceOf({ compose, groups }: Spec): keyof typeof honouredWith {
  if (compose || groups.some(group => group.containers)) return 'containers'
  return groups.some(group => group.pods) ? 'pods' : 'nodes'
}

/** Returns the violations of a testnet with `compose`, or in which a group lists or selects nodes or has `commands`. */
export function checkAttached({ spec }: Testnet): RuleViolation[] {
  const { groups, chain, load, network, compose } = spec
  const source = nodeSourceOf(spec)
  const unlisted = groups.findIndex(group => !group[source])
  if (unlisted >= 0) {
    const message = 'is missing: Trellis configures no node of this testnet, and all groups must name theirs in one way'
    const fix = source === 'nodes' ? 'list the nodes by `name` and `url`' : `select the ${source} of this group`
    return when(true, ['spec', 'groups', unlisted, source], message, fix)
  }
  const blank = { name: 'blank', role: 'full', client: {} }
  const defaults = testnetSpecSchema.parse({ load: {}, groups: groups.map(() => blank) })
  const honoured = [...alwaysHonoured, ...honouredWith[source], ...(compose ? honouredWithCompose : [])]
  const sends = groups.every(({ client }) => (compose ? sendsTransactions : maySend)(client?.exec))
  const needsSender = (isNeeded: unknown, path: Path): RuleViolation[] =>
    when(
      isNeeded && !sends,
      path,
      'needs transactions, and this file gives Trellis no way to send any',
      `give each group \`client.exec.submit\`, or with ${PAYING_APIS} funded \`client.exec.accounts\``,
    )
  return below(
    ['spec'],
    [
      ...checkUnhonoured(spec, defaults, honoured, []),
      ...when(chain.protocol !== 'exec', ['chain', 'protocol'], NOT_HERE, `remove it, and ${NAME_THE_API}`),
      ...when(network.topology.shape === 'random', ['network', 'topology'], NOT_HERE, 'remove it'),
      ...checkDistinct(groups),
      ...checkReleaseImage(spec),
      ...needsSender(load?.rate, ['load']),
      ...when(
        !compose &&
          load?.rate &&
          load.limit?.fees === undefined &&
          groups.some(({ client }) => client?.exec?.accounts?.length),
        ['load', 'limit', 'fees'],
        'is missing: the workload would spend the funds of `client.exec.accounts`',
        `write the most that one run may spend, in the chain's smallest unit, as in \`limit: { fees: "5000000" }\``,
      ),
      ...needsSender(chain.promises?.emptyBlocks === false, ['chain', 'promises', 'emptyBlocks']),
      ...groups.flatMap((group, index) =>
        below(
          ['groups', index],
          [checkSelection, checkNodes, checkClient, checkCommands, checkPodReading].flatMap(check =>
            check(group, spec),
          ),
        ),
      ),
    ],
  )
}

/** Returns a violation for each field that is neither honoured nor at its default. */
function checkUnhonoured(value: unknown, defaults: Spec, honoured: readonly string[], path: Path): RuleViolation[] {
  const field = path.filter(part => typeof part === 'string').join('.')
  // Both have passed the schema, so their keys are in the same order.
  if (honoured.includes(field) || JSON.stringify(value) === JSON.stringify(valueAt(defaults, path))) return []
  if (field !== '' && !honoured.some(each => each.startsWith(`${field}.`)))
    return [{ path, atKey: true, message: NOT_HERE, fix: 'remove it' }]
  return Object.entries(value as object).flatMap(([part, each]) =>
    checkUnhonoured(each, defaults, honoured, [...path, Array.isArray(value) ? Number(part) : part]),
  )
}

/**
 * Checks `spec.releases`. Trellis can give another image only to the containers of a Compose project. The Compose file
 * names the previous release, so the Testnet may name only the image of the next one.
 */
function checkReleaseImage({ releases, compose }: Spec): RuleViolation[] {
  if (!releases) return []
  if (!compose)
    return when(true, ['releases'], NOT_HERE, 'remove it, or let Trellis start the nodes, as with `spec.compose`')
  const { previous, next = {}, sideBySide } = releases
  return [
    ...when(
      previous,
      ['releases', 'previous'],
      'is what the Compose project starts',
      'remove it, and write that image into the Compose file, or into a second file of `spec.compose.files`',
    ),
    ...when(
      Object.keys(next).join() !== 'image',
      ['releases', 'next'],
      'must be an image, and nothing else, in a Compose project',
      'write `next: { image: NAME }`; for other arguments, use the fault `replace` with `image` and `args`',
    ),
    ...when(
      !sideBySide,
      ['releases', 'sideBySide'],
      'must be true in a Compose project',
      'remove `releases`, and use the fault `upgrade: { height: 30, image: NAME }`',
    ),
  ]
}

/** Checks how a group selects its containers or pods. */
function checkSelection({ containers, pods, nodes = [], client }: TestnetGroup, { compose }: Spec): RuleViolation[] {
  const selection = containers ?? pods
  if (!selection)
    return when(
      nodes.some(it => it.source),
      ['nodes'],
      'has a `source`',
      'write `containers` or `pods`',
    )
  const field = containers ? 'containers' : 'pods'
  const ways = ['names', 'labels', 'services'].filter(way => valueAt(selection, [way]))
  const { url = '{url}', standard } = apiSettingsOf(client?.exec?.api)
  return [
    ...when(
      nodes.some(it => !it.source),
      ['nodes'],
      `follows from \`${field}\``,
      'remove one of the two',
    ),
    ...when(
      ways.length !== 1 || (ways[0] === 'services') !== Boolean(compose),
      [field],
      compose ? 'needs `services`, and neither `names` nor `labels`' : 'needs either `names` or `labels`',
      'write `services` with `spec.compose`, and `names` or `labels` for containers that already run',
    ),
    ...when(containers?.dataPaths && !compose, [field, 'dataPaths'], 'needs `spec.compose`', 'remove it'),
    ...when(
      containers?.keyFiles && !describeApi(standard).readsKeyFile,
      [field, 'keyFiles'],
      'does not apply to this API',
      'remove it, and write `validators` if the nodes do not say who they are',
    ),
    ...Object.keys(containers?.keyFiles ?? {}).flatMap(key =>
      when(
        nodes.length > 0 && !nodes.some(({ name, source }) => key === name || key === source),
        [field, 'keyFiles', key],
        'is no node of this group',
        `write one of ${nodes.map(({ name }) => name).join(', ')}`,
      ),
    ),
    ...when(JSON.stringify(selection.labels) === '{}', [field, 'labels'], `would select all ${field}`, 'write a label'),
    ...when(
      !/^(\{url\}|https?:\/\/([^/]*@)?\{host\}:\{port\})([/?]|$)/.test(url),
      ['client', 'exec', 'api', 'url'],
      `does not lead to \`${field}.port\``,
      'write for example `{url}/rpc`, or `https://user:password@{host}:{port}`',
    ),
  ]
}

/** Checks the role of a group, and the names and URLs of its listed nodes. */
function checkNodes(group: TestnetGroup, { groups }: Spec): RuleViolation[] {
  const { nodes = [], count, role } = group
  const all = groups.flatMap(each => each.nodes ?? [])
  return [
    ...when(
      !group.pods && count !== (nodes.length || 1),
      ['count'],
      'follows from the nodes that the group names',
      'remove it',
    ),
    ...when(!isProducer(group) && role !== 'full', ['role'], NOT_HERE, 'write `validator`, `miner` or `full`'),
    ...nodes.flatMap((node, index) => {
      const earlier = all.slice(0, all.indexOf(node))
      const isTaken = [...groups, ...earlier].some(({ name }) => name === node.name)
      const same = earlier.find(({ url }) => url === node.url)
      const isHttp = /^https?:$/.test(URL.parse(node.url)?.protocol ?? '')
      const isValidator = node.validator !== undefined || node.weight !== undefined
      return below(
        ['nodes', index],
        [
          ...when(isTaken, ['name'], 'is also the name of a group or of another node', 'choose another one'),
          ...when(!isHttp, ['url'], 'is not an http or https URL', 'write for example http://127.0.0.1:26657'),
          ...when(same, ['url'], `is also the URL of ${same?.name}`, 'list each node once'),
          ...when(isValidator && !isProducer(group), [], 'has `validator` or `weight`', 'write `role: validator`'),
        ],
      )
    }),
  ]
}

/** Refuses nodes that would be read at the same place, since one node always agrees with itself. */
function checkDistinct(groups: Spec['groups']): RuleViolation[] {
  const firstWith = new Map<string, ListedNode>()
  return groups.flatMap((group, groupIndex) =>
    (group.nodes ?? []).flatMap((node, index) => {
      const request = headRequestText(group, node, index)
      const first = request === undefined ? node : firstWith.getOrInsert(request, node)
      // `checkNodes` reports equal URLs.
      return when(
        first.url !== node.url,
        ['groups', groupIndex, 'nodes', index, 'url'],
        `would be read at the same place as ${first.name}, which would hide a fork`,
        'give each node its own host, port or path, and write `{url}` for any address in `client.exec`',
      )
    }),
  )
}

/**
 * Returns the request or command that reads the node's head, as a text to compare. Returns undefined if either is
 * invalid.
 */
export function headRequestText({ client }: TestnetGroup, node: ListedNode, index: number): string | undefined {
  if (!URL.canParse(node.url)) return undefined
  const { api, status, watch } = fill(client?.exec ?? {}, listedNodeValues(node, index))
  if (!api) return (status ?? watch)?.join(' ')
  const { url = node.url, headers, head } = apiSettingsOf(api)
  const path = head?.get ?? head?.post ?? ''
  if (!URL.canParse(path, url)) return undefined
  const target = new URL(mappedUrl(url, pathPrefixOf(node.url), path))
  if (target.hostname === 'localhost') target.hostname = '127.0.0.1'
  // The path that an expression gives is not known yet.
  const pathname = pathPrefixOf(isExpression(path) ? node.url : target.href)
  return JSON.stringify([target.origin, pathname, target.search, headers, head])
}

/** Checks that the group says how its nodes are read, and uses only the placeholders of attached nodes. */
function checkClient({ client }: TestnetGroup, spec: Spec): RuleViolation[] {
  const { exec = {} } = client ?? {}
  if (!hasOwnQuery(exec)) return when(true, ['client', 'exec', 'api'], 'is missing', NAME_THE_API)
  const own = [
    ...when(valueAt(exec, ['api', 'startingBlocks']), ['api', 'startingBlocks'], NOT_HERE, 'remove it'),
    ...checkClientApi(exec, attachedPlaceholders, spec),
    ...checkTexts(['status'], exec.status, [...attachedPlaceholders, 'from']),
    ...checkTexts(['watch'], exec.watch, attachedPlaceholders),
  ]
  return below(['client'], [...checkQuery(exec, spec), ...checkAlarmSettings(exec.alarms), ...below(['exec'], own)])
}

/** Checks that each command of a fault has the command that undoes it, and uses only known placeholders. */
function checkCommands({ commands = {} }: TestnetGroup): RuleViolation[] {
  const { cut, heal, ...others } = commands
  const otherNodePlaceholders = cutsOneLink(commands) ? attachedPlaceholders.map(name => `other.${name}`) : []
  return [
    ...Object.entries(undoCommands).flatMap(([name, undo]) =>
      when(name in commands && !commands[undo], ['commands', name], 'could never be undone', `add \`${undo}\``),
    ),
    ...checkTexts(['commands'], others, attachedPlaceholders),
    ...checkTexts(['commands'], { cut, heal }, [...attachedPlaceholders, ...otherNodePlaceholders]),
  ]
}
