// Takes over the ids, validators and accounts that a team's own generator has made. Trellis keeps its own keys as the
// names of nodes in a record, and readers translate to them (ADR 24). Pure.

import { IDENTITIES_FILE, identitiesSchema, type SetupIdentities } from '../../api/client/identities.ts'
import type { ClientConfig, SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import { findGeneratedIdentities } from '../families/recipes.ts'
import type { SetupArchive } from './archive.ts'
import { SetupError } from './error.ts'

type Nodes = readonly Pick<SidecarConfig['nodes'][number], 'name' | 'validator'>[]

const FORM = 'write { "nodes": { "NAME": { "id": "...", "validator": "..." } }, "accounts": [...] }'

function textIn(archive: SetupArchive, path: string): string | undefined {
  const content = archive.find(entry => entry.path === path)?.content
  return content && Buffer.from(content, 'base64').toString()
}

/** Returns what the setup has handed over, if anything. @throws SetupError */
export function identitiesIn(archive: SetupArchive = []): SetupIdentities | undefined {
  const text = textIn(archive, IDENTITIES_FILE)
  if (text === undefined) return undefined
  const { data, error } = identitiesSchema.safeParse(tryParseJson(text))
  if (data) return data
  const { path, message } = required(error.issues[0], 'the first issue of an invalid file')
  throw new SetupError(`${IDENTITIES_FILE} of the setup: ${path.join('.') || 'its JSON'}: ${message}`, FORM)
}

/**
 * Returns the files of a setup that has just run. If the setup wrote no identities, it adds those that a known
 * generator has left in its own files.
 * @throws SetupError when the identities do not fit the nodes, because a validator would then seem idle
 */
export function withCheckedIdentities(archive: SetupArchive, nodes: Nodes): SetupArchive {
  const names = nodes.map(({ name }) => name)
  const written = identitiesIn(archive)?.nodes
  if (!written) {
    const found = findGeneratedIdentities(names, path => tryParseJson(textIn(archive, path) ?? ''))
    return found
      ? [...archive, { path: IDENTITIES_FILE, content: btoa(JSON.stringify(found)), isProgram: false }]
      : archive
  }
  const refusal = (problem: string, fix: string) => new SetupError(`${IDENTITIES_FILE} of the setup ${problem}`, fix)
  const unknown = Object.keys(written).find(name => !names.includes(name))
  if (unknown !== undefined) throw refusal(`names ${unknown}, which is no node`, `write ${listed(names)}`)
  // Nodes are grouped by their key, because a twin shares the key of its validator and needs no entry of its own.
  const validators = [...Map.groupBy(nodes, ({ validator }) => validator)].flatMap(([key, withKey]) => {
    const [first] = withKey
    if (!key || !first) return []
    const texts = new Set(withKey.flatMap(({ name }) => written[name]?.validator ?? []))
    return { name: first.name, texts: [...texts] }
  })
  const all = validators.flatMap(({ texts }) => texts)
  const unnamed = all.length > 0 && validators.find(({ texts }) => texts.length === 0)
  if (unnamed)
    throw refusal(
      `has no \`validator\` for ${unnamed.name}`,
      'write it for all validators, and for the nodes that can join them',
    )
  const twice = all.find((text, index) => all.indexOf(text) < index)
  if (twice) throw refusal(`gives two nodes the validator ${twice}`, 'give each node its own')
  return archive
}

/**
 * Returns the client's configuration with these identities. They also replace Trellis' own ids wherever `{id}` had put
 * one.
 */
export function withIdentities(
  { client, nodes }: Pick<SidecarConfig, 'client' | 'nodes'>,
  { nodes: identities, accounts }: SetupIdentities,
): ClientConfig {
  const ids = new Map(nodes.map(({ name, peerId }) => [peerId, identities[name]?.id ?? peerId]))
  const text = JSON.stringify(client).replace(new RegExp([...ids.keys()].join('|'), 'g'), own =>
    required(ids.get(own), 'the id of peer', own),
  )
  return { ...JSON.parse(text), identities, ...(accounts && { accounts }) }
}
