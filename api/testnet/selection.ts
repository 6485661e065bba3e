// How a group names nodes that the team's own files describe: containers, the services of a Compose file, or pods.
// Before a testnet is expanded, each selection is resolved into the group's `nodes` (testnet/selected.ts).
import { z } from 'zod'

const names = z.array(z.string().min(1).max(253)).min(1).max(256)
const labels = z.record(z.string().max(317), z.string().max(253))
const paths = z.array(z.string().min(1).max(1_024)).min(1).max(16)
const port = z
  .int()
  .min(1)
  .max(65_535)
  .describe('The port at which each node serves its API inside its container. It need not be published.')
const validators = z
  .record(z.string().max(253), z.string().min(1).max(128))
  .optional()
  .describe('By the name of each node, the address or key by which blocks name its validator, if its API does not say.')

export const dataPathsSchema = z
  .array(
    z
      .string()
      .max(512)
      .regex(/^(\/\.?[A-Za-z0-9_{}@+-][A-Za-z0-9_{}@+.-]*)+$/, 'expected an absolute path such as /data'),
  )
  .max(8)

export const containerSelectionSchema = z
  .strictObject({
    names: names.optional().describe('The names of containers that already run.'),
    labels: labels.optional().describe('Selects the containers that have all of these labels. Each of them must run.'),
    services: names.optional().describe('The names of services in `spec.compose`.'),
    port,
    validators,
    keyFiles: z
      .record(
        z.string().max(253),
        z.string().max(512).regex(/^\//, 'expected an absolute path such as /data/validator.key'),
      )
      .optional()
      .describe(
        "With `api: ethereum`, for a client whose API does not say which validator it is. For each node by name, this is a file in its container with only its validator's private key or address, in hex. Trellis reads the file when the testnet starts and keeps only the address, so the keys may be new in every run.",
      ),
    dataPaths: z
      .record(z.string().max(253), dataPathsSchema)
      .optional()
      .describe(
        'With `services`: by the name of each node, the folders of a shared volume that only this node writes, as in `{ node-1: [/data/a] }`. They add to `client.dataPaths`.',
      ),
  })
  .describe('The nodes are containers of Docker or Podman. Needs one of `names`, `labels` and `services`.')

export const podSelectionSchema = z
  .strictObject({
    labels: labels.describe("Selects the pods of the Testnet's namespace that have all of these labels."),
    container: z.string().min(1).max(63).optional().describe('The container of the node, if the pods have several.'),
    port,
    validators,
  })
  .describe('The nodes are pods that already run. Their namespace must have opted in.')

export const MAX_COMPOSE_SERVICES = 64

const otherService = z.strictObject({
  name: z.string().max(63).describe('The name of the service in faults and verdicts.'),
  neededBy: z.array(z.string().max(63)).max(256).describe('The nodes that depend on the service or name its address.'),
  uses: z.array(z.string().max(127)).max(1_024).optional().describe('For one of `relayers`: what the service uses.'),
  mayFinish: z.boolean().describe('Whether its restart policy lets it end with exit code 0.'),
  allowsExits: z.boolean().describe('Whether `allowExits` names the service.'),
  sharesNetwork: z.boolean().describe('Whether another container has the same network namespace.'),
})
export type OtherService = z.infer<typeof otherService>

export const composeSchema = z
  .strictObject({
    files: paths.describe('The Compose files, relative to this file. Later ones override earlier ones.'),
    profiles: names.optional().describe('The profiles to enable.'),
    envFiles: paths.optional().describe('Files with the variables that the Compose files use. Default: `.env`.'),
    services: names
      .optional()
      .describe(
        'If several Testnets have the same `files`: the services that belong to this Testnet besides its nodes. By default, a service belongs to the last Testnet that it needs, by `depends_on` or an address, or else to the first that needs it. Testnets are ordered by `dependsOn`, and then by name.',
      ),
    relayers: z
      .record(z.string().max(63), names)
      .optional()
      .describe(
        'The services that carry transfers to other Testnets of the project, each with the services that it uses on both chains, such as `{ hermes: [hub1, zone1] }`. They belong to this Testnet.',
      ),
    allowExits: names
      .optional()
      .describe('The services that may end or crash after the first fault, such as a load tool or a periodic job.'),
    connectOutside: z.boolean().optional().describe('Lets all services reach your network and the internet.'),
    others: z
      .array(otherService)
      .max(MAX_COMPOSE_SERVICES)
      .optional()
      .describe('Trellis fills this in: the services that are no nodes.'),
    startedBy: z
      .string()
      .max(63)
      .optional()
      .describe('Trellis fills this in: the Testnet that starts a shared project.'),
    subnets: names.optional().describe('Trellis fills this in: the fixed subnets, which allow one run at a time.'),
  })
  .describe('The Compose project that starts the nodes. Trellis changes none of its files and volumes.')
