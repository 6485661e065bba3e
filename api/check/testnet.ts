// The kind Testnet for the parser: schema, rules between fields, and hints for common mistakes.

import { familyHints } from '../../clients/families/specs.ts'
import type { Path, RuleViolation } from '../parsing/errors.ts'
import type { Kind } from '../parsing/parse.ts'
import { hasListedNodes } from '../testnet/attached.ts'
import { checkGeneratorSettings } from '../testnet/generator-options.ts'
import { looksLikeReference } from '../testnet/references.ts'
import { type Testnet, testnetSchema } from '../testnet/testnet.ts'
import { checkAttached } from './attached.ts'
import { checkAttackers } from './built-in/attackers.ts'
import { checkLight } from './built-in/light.ts'
import { checkReachable } from './built-in/reachable.ts'
import { checkStack } from './built-in/stack.ts'
import { checkCalendar } from './calendar.ts'
import { checkChain } from './chain.ts'
import { checkExec } from './clients/exec.ts'
import { checkExecution } from './clients/execution.ts'
import { checkPresetCalendar } from './clients/preset-calendar.ts'
import { checkFamilyFields, checkProtocol } from './clients/protocol.ts'
import { checkReleases } from './clients/releases.ts'
import { checkScripts } from './clients/scripts.ts'
import { checkServiceSettings } from './clients/services.ts'
import { checkSync } from './clients/sync.ts'
import { checkTwins } from './clients/twins.ts'
import { checkPlatform } from './cluster/platform.ts'
import { checkGroups } from './groups.ts'
import { checkJoins } from './joins.ts'
import { checkNetwork } from './network.ts'
import { checkPeers } from './peers.ts'
import { checkResolved } from './resolved.ts'
import { checkRoundedNumbers } from './rounded-numbers.ts'
import { checkBridgeSettings, checkDependsOn } from './several-testnets.ts'
import { checkVariations } from './variations.ts'

/** Returns all violations of a Testnet that matches the schema. */
export function checkTestnet(testnet: Testnet): RuleViolation[] {
  const unresolved = [
    ...checkResolved(testnet),
    ...checkRoundedNumbers(testnet),
    ...checkGeneratorSettings(testnet.spec.load?.generator),
  ]
  if (unresolved.length > 0) return unresolved
  const { groups, compose } = testnet.spec
  if (compose || hasListedNodes({ groups }) || groups.some(({ commands }) => commands)) {
    const own = checkAttached(testnet)
    // The rules of a topology need the number of nodes.
    const ofTopology = groups.every(({ nodes }) => nodes) ? [checkNetwork, checkPeers] : []
    const ofAnyTestnet = [checkProtocol, checkCalendar, checkReleases, checkBridgeSettings, checkScripts, checkPlatform]
    return own.length > 0 ? own : [checkGroups, ...ofTopology, ...ofAnyTestnet].flatMap(check => check(testnet))
  }
  return [
    ...checkGroups(testnet),
    ...checkJoins(testnet),
    ...checkNetwork(testnet),
    ...checkStack(testnet),
    ...checkLight(testnet),
    ...checkSync(testnet),
    ...checkReachable(testnet),
    ...checkAttackers(testnet),
    ...checkTwins(testnet),
    ...checkChain(testnet),
    ...checkCalendar(testnet),
    ...checkPresetCalendar(testnet),
    ...checkPeers(testnet),
    ...checkProtocol(testnet),
    ...checkFamilyFields(testnet),
    ...checkExec(testnet),
    ...checkExecution(testnet),
    ...checkReleases(testnet),
    ...checkServiceSettings(testnet),
    ...checkDependsOn(testnet),
    ...checkBridgeSettings(testnet),
    ...checkScripts(testnet),
    ...checkPlatform(testnet),
    ...checkVariations(testnet),
  ]
}

const NOT_YET = 'it is not part of this version: remove it'
const WHOLE_TESTNET = 'it is set once for the whole testnet, under `spec.load`; nodes of role load share it'

const IN_LAYERS = 'write it in `spec.defaults` or in a group'
const IN_GROUP = 'write it in the group that applications use'
const SAME_IN_GROUP = 'it is the same for all nodes of a group: put this node into a separate group'

/**
 * Each entry has the fix for a field that users may write in the wrong place. In a pattern, `*` stands for any one part
 * of the path, and `=x` at the end matches the value `x`.
 */
const hints: readonly (readonly [pattern: string, fix: string])[] = [
  ['status', 'a file describes what to run, not its status: remove it'],
  ['spec.observability', NOT_YET],
  ...familyHints,
  ['spec.groups.*.execution', 'every node executes the blocks: write it in `spec.chain`'],
  ['spec.network.websocket', 'the websocket stack has no parameters: write `stack: websocket`'],
  ['spec.defaults.network', 'write network parameters of the whole testnet in `spec.network`'],
  ['spec.defaults.load', WHOLE_TESTNET],
  ['spec.groups.*.load', WHOLE_TESTNET],
  ['spec.groups.*.config', 'write the settings themselves: `logLevel`, `websocket`, `network`'],
  ['spec.resources', IN_LAYERS],
  ['spec.storage', IN_LAYERS],
  ['spec.pod', IN_LAYERS],
  ['spec.expose', IN_GROUP],
  ['spec.defaults.expose', IN_GROUP],
  [
    'spec.chaos.runnerPod.serviceAccountName',
    "a runner has its own account; only the operator's chart can name another",
  ],
  ['spec.defaults.image', 'write the image of all groups in `spec.image`'],
  ['spec.defaults.reachable', 'some nodes must stay reachable: write it in the groups that are behind NAT'],
  ['spec.groups.*.overrides.*.reachable', SAME_IN_GROUP],
  ['spec.groups.*.overrides.*.image', SAME_IN_GROUP],
  ['spec.groups.*.overrides.*.resources', SAME_IN_GROUP],
  ['spec.groups.*.overrides.*.storage', SAME_IN_GROUP],
  ['spec.groups.*.overrides.*.pod', SAME_IN_GROUP],
]

const MISPLACED_REFERENCE =
  "write the value itself: only a Testnet's own file on one machine may have references, in the fields that docs/guides/secrets.md lists"

function hint(path: Path, value: unknown): string | undefined {
  if (looksLikeReference(value)) return MISPLACED_REFERENCE
  return hints.find(([pattern]) => {
    const [fields = '', expected] = pattern.split('=')
    const parts = fields.split('.')
    if (parts.length !== path.length || !parts.every((part, index) => part === '*' || part === path[index]))
      return false
    return expected === undefined || expected === value
  })?.[1]
}

export const testnetKind: Kind<Testnet> = { kind: 'Testnet', schema: testnetSchema, check: checkTestnet, hint }
