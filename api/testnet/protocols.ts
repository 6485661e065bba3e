// The protocols that a testnet can run, and how a group chooses the program that runs it.

import { z } from 'zod'
import {
  clientSpecs,
  executionSpecs,
  namesIn,
  presetFileSpecs,
  protocolSpecs,
  releasedPrograms,
} from '../../clients/families/specs.ts'
import { clientPath, clientText, environment, execSettings } from '../client/exec.ts'
import { image } from '../cluster/pod-settings.ts'
import { dataPathsSchema } from './selection.ts'

/**
 * `trellis` is our own chain. The nodes of all others are clients of other projects, each with a sidecar
 * (clients/sidecar/); with `exec` the testnet itself says how they are started and queried.
 */
export const protocols = ['trellis', ...namesIn(protocolSpecs), 'exec'] as const
export type Protocol = (typeof protocols)[number]
export type ForeignProtocol = Exclude<Protocol, 'trellis'>

/** Our presets that are files in clients/presets/, like those that anybody can publish. */
export const presetFiles = namesIn(presetFileSpecs)
export type PresetFile = (typeof presetFiles)[number]
export const isPresetFile = (name: unknown): name is PresetFile => presetFiles.includes(name as PresetFile)

/** Our presets that are written as code, and not as files (ADR 24). */
export const clientNames = namesIn(clientSpecs)
export type ClientName = (typeof clientNames)[number]
export const presetNames = [...clientNames, ...presetFiles] as const
export type ReleasedProgram = (typeof releasedPrograms)[number]
export const isReleased = (name: unknown): name is ReleasedProgram => releasedPrograms.includes(name as ReleasedProgram)
/** A version as Go writes it. */
export const RELEASE_PATTERN = /^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$/
export const releaseVersion = z.string().max(64).regex(RELEASE_PATTERN, 'expected a version such as v1.2.3')

/** The clients that execute the blocks of Trellis' own chain: see `chain.execution`. */
export const executionClients = namesIn(executionSpecs)
/** The protocol and the usual ports of each client. `exec` is a program that the testnet describes. */
export const knownClients = { ...clientSpecs, exec: { protocol: 'exec', ports: { p2p: 17_450, api: 17_451 } } } as const

export const MAX_FILE_CHARS = 262_144

/** Returns the presets of a protocol that are code, its default first. */
export const presetsFor = (protocol: Protocol): ClientName[] =>
  clientNames.filter(name => clientSpecs[name].protocol === protocol)

/**
 * Returns the preset that is code, if the group names one. A valid Testnet names no other, because files are resolved
 * first.
 */
export const codePresetOf = (settings: ClientSettings | undefined): ClientName | undefined =>
  isPresetFile(settings?.preset) ? undefined : settings?.preset

/** Returns the preset that a group runs, or its execution client. Returns undefined for our own chain without one. */
export const clientNameOf = (
  {
    protocol = 'trellis',
    execution,
  }: { readonly protocol?: Protocol | undefined; readonly execution?: ClientName | undefined },
  settings: ClientSettings | undefined,
): ClientName | 'exec' | undefined =>
  protocol === 'trellis' ? execution : (codePresetOf(settings) ?? presetsFor(protocol)[0] ?? 'exec')

export const settingsFiles = z
  .array(z.string().min(1).max(512))
  .max(64)
  .optional()
  .describe(
    "The files that hold the chain's settings and no secret, such as `genesis.json`, besides those that the preset names. Each is the end of a path: in `files`, in a command, of the setup or of a mount. They stay in the logs and the testnet.yaml of a run, from which the values of all other files are left out.",
  )

const clientSettings = z.strictObject({
  preset: z
    .enum(presetNames)
    .optional()
    .describe(
      'A client that Trellis knows; the other fields adjust it. Default: `cometbft` and `cosmos` for those protocols, `btcd` for bitcoin, or the client in `chain.execution`.',
    ),
  from: clientText
    .optional()
    .describe(
      'A file of `kind: Preset`: its path relative to this file, or the name of an npm package. The other fields and `spec.chain` override its fields. For a cluster, `trellis up` and `trellis plan --resolved` replace this field with the content of the preset (docs/guides/write-a-preset.md).',
    ),
  exec: execSettings
    .optional()
    .describe(
      'How to start and query the program. `protocol: exec` requires it. With a preset, each field replaces that part of the preset (docs/guides/own-client.md).',
    ),
  command: clientText
    .optional()
    .describe(
      'Another build of the program of the preset or of `exec.command`: a name in PATH, or a path relative to this file. Default: that program.',
    ),
  version: releaseVersion
    .optional()
    .describe(
      'Another release of the presets `cometbft`, `btcd`, `geth` and `etcd`, such as `v0.37.18`. For processes Trellis builds it once, with Go. For containers and pods it replaces the tag of the image. Not with `command`.',
    ),
  image: image.optional().describe("The container image with the client. Default: the group's `image`."),
  dataPaths: dataPathsSchema
    .optional()
    .describe(
      'In a container or a pod: the folders besides `{home}` in which the client keeps data, so that faults of the disk and wipes reach them. On one machine the volumes of the image or of the Compose service count anyway. For a Compose service the paths may contain `{name}` and `{index}`, and `containers.dataPaths` names them for single nodes.',
    ),
  args: z
    .array(clientText)
    .max(64)
    .default([])
    .describe(
      'Further arguments, after those of the preset or of `exec.command`. The arguments, `env` and `files` may contain the placeholders of `exec.command`.',
    ),
  env: environment.default({}).describe('Environment variables of the client.'),
  files: z
    .record(clientPath, z.union([z.string().max(MAX_FILE_CHARS), z.record(z.string().max(256), z.unknown())]))
    .default({})
    .describe(
      "Files by their path in the node's folder: the whole text, or the fields to change in a TOML, JSON, YAML or .conf file of the preset or of the setup.",
    ),
  settingsFiles,
})
export type ClientSettings = z.infer<typeof clientSettings>
/** The settings of a group that names no client. */
export const presetAlone: ClientSettings = clientSettings.parse({})

/** A schema lists under this keyword the names that a file may write in place of its object. */
export const SHORT_FORMS = 'x-short-forms'

/** The schema of a group's `client`. A name is short for `{ preset: NAME }`. */
export const client = z
  .preprocess((value, context) => {
    if (typeof value !== 'string') return value
    if (!(presetNames as readonly string[]).includes(value))
      context.addIssue({ code: 'invalid_value', values: [...presetNames], input: value })
    return { preset: value }
  }, clientSettings)
  .meta({
    title: 'a client',
    examples: [...presetNames],
    description:
      "The program that the nodes run. With the protocol `trellis`, it is their execution client (docs/guides/presets/README.md). A name is short for `{ preset: NAME }`. Default: the protocol's usual client.",
    [SHORT_FORMS]: presetNames,
  })
