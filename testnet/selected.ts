// A group can *select* its nodes with `containers` or `pods`, for example by labels. This file turns the containers or
// pods that were found into the group's list `nodes`, each with a valid name. Pure.

import { checkTestnet } from '../api/check/testnet.ts'
import { MAX_STOP_TIMEOUT } from '../api/client/exec.ts'
import { USUAL_STOP_TIMEOUT_MS } from '../api/observing/node-exit.ts'
import type { RuleViolation } from '../api/parsing/errors.ts'
import { type ListedNode, MAX_ATTACHED_NODES } from '../api/testnet/attached.ts'
import type { Testnet, TestnetGroup } from '../api/testnet/testnet.ts'
import { milliseconds } from '../api/values/units.ts'
import { required } from '../foundation/required.ts'
import { secondsText } from '../foundation/text/format.ts'

const MAX_NAME_CHARS = 63

/**
 * A container, service or pod that a selection has matched. If it already has a `name`, it keeps that name and its
 * place in the order.
 */
export type SelectedSource = Partial<Omit<ListedNode, 'url'>> & {
  readonly source: string
  /** How long its owner lets it shut down. */
  readonly graceMs?: number
}

/** Sorts `node2` before `node10`, whatever the locale. */
export function compareNaturally(a: string, b: string): number {
  const sortKey = (text: string): string => `${text.replace(/\d+/g, digits => digits.padStart(20, '0'))} ${text}`
  const left = sortKey(a)
  const right = sortKey(b)
  return Number(left > right) - Number(left < right)
}

/** Returns a valid name for a node that is not among those taken. A long name keeps its end, which has the number. */
export function nodeNameFor(source: string, taken: ReadonlySet<string> = new Set()): string {
  const plain =
    source
      .toLowerCase()
      .replace(/[^a-z0-9-]+/g, '-')
      .replace(/^-+|-+$/g, '') || 'node'
  for (let count = 1; ; count++) {
    const name = `${plain}${count > 1 ? `-${count}` : ''}`.slice(-MAX_NAME_CHARS).replace(/^-+/, '')
    if (!taken.has(name)) return name
  }
}

/**
 * Gives a group without a `stopTimeout` the grace period of its containers, so that Trellis kills no node sooner than
 * its owner would.
 */
function withGracePeriod(group: TestnetGroup, graceMs: number): TestnetGroup {
  const { client } = group
  if (!client?.exec || client.exec.stopTimeout || graceMs <= USUAL_STOP_TIMEOUT_MS) return group
  const stopTimeout = secondsText(Math.min(graceMs, milliseconds(MAX_STOP_TIMEOUT)))
  return { ...group, client: { ...client, exec: { ...client.exec, stopTimeout } } }
}

/**
 * Returns the testnet with `nodes` and `count`, or the rules that it then breaks. `found` has the matches by the name
 * of their group. The host of a node's URL is only its name: each world has its own way to the port.
 */
export function withSelected(
  testnet: Testnet,
  found: ReadonlyMap<string, readonly SelectedSource[]>,
): { readonly value: Testnet } | { readonly violations: RuleViolation[] } {
  const violations: RuleViolation[] = []
  const groupOf = new Map<string, string>()
  const groupNames = new Set(testnet.spec.groups.map(({ name }) => name))
  // All found names are reserved first. So if `node_1` and `node-1` are found, the latter keeps its name, and the
  // former becomes `node-1-2`.
  const taken = new Set([...groupNames, ...[...found.values()].flat().map(({ name, source }) => name ?? source)])
  const groups = testnet.spec.groups.map((group, index) => {
    const { port, validators = {} } = required(group.containers ?? group.pods, 'the selection of group', group.name)
    const field = group.pods ? 'pods' : 'containers'
    const refuse = (message: string, fix: string) =>
      violations.push({ path: ['spec', 'groups', index, field], message, fix })
    const own = (found.get(group.name) ?? []).toSorted((a, b) => (a.name ? 0 : compareNaturally(a.source, b.source)))
    if (own.length === 0) refuse('matches nothing', `start the ${field}, or correct the selection`)
    if (own.length > MAX_ATTACHED_NODES) refuse(`matches more than ${MAX_ATTACHED_NODES} ${field}`, 'select fewer')
    const written = new Map(Object.entries(validators))
    const nodes = own.map(({ graceMs: _, ...each }): ListedNode => {
      const { source } = each
      if (groupOf.has(source))
        refuse(`selects ${source}, which the group ${groupOf.get(source)} already has`, 'select each node once')
      groupOf.set(source, group.name)
      const name = each.name ?? (nodeNameFor(source, groupNames) === source ? source : nodeNameFor(source, taken))
      taken.add(name)
      const validator = each.validator ?? written.get(source) ?? written.get(name)
      return { ...each, name, url: `http://${name}.invalid:${port}`, ...(validator && { validator }) }
    })
    return { ...withGracePeriod(group, Math.max(0, ...own.map(each => each.graceMs ?? 0))), nodes, count: nodes.length }
  })
  const value = { ...testnet, spec: { ...testnet.spec, groups } }
  if (violations.length === 0) violations.push(...checkTestnet(value))
  return violations.length > 0 ? { violations } : { value }
}
