// The fields that every document of this API begins with.
import { z } from 'zod'

export const API_VERSION = 'trellis.dev/v1alpha1'

const name = (maxChars: number, example: string, pattern: RegExp, expected: string) =>
  z
    .string()
    .min(1)
    .max(maxChars)
    .regex(pattern, `expected ${expected}`)
    .meta({ title: 'a name', examples: [example] })

/** A name that is also a DNS label (RFC 1123), because it becomes part of host names. */
export const objectName = (maxChars: number, example: string) =>
  name(maxChars, example, /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/, 'lowercase letters, digits and dashes')

/** A name that is a prefix of Service names, which must begin with a letter (RFC 1035). */
export const leadingName = (maxChars: number, example: string) =>
  name(maxChars, example, /^[a-z]([-a-z0-9]*[a-z0-9])?$/, 'lowercase letters, digits and dashes, a letter first')

/** A DNS subdomain (RFC 1123): a host, or the name of most objects of Kubernetes. */
export const subdomainName = (example: string) =>
  name(253, example, /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/, 'lowercase letters, digits, dashes and dots')

export const labelsSchema = z.record(z.string().max(317), z.string().max(63))
export const annotationsSchema = z.record(z.string().max(317), z.string().max(4_096))

/** Returns the fields that begin a document of this kind. `name` needs a description. */
export const documentHeader = <Kind extends string>(kind: Kind, name: z.ZodString) => ({
  apiVersion: z.literal(API_VERSION).describe('Version of the format of this document.'),
  kind: z.literal(kind).describe('What this document describes.'),
  metadata: z
    .strictObject({
      name,
      namespace: objectName(63, 'default')
        .optional()
        .describe(
          'Kubernetes namespace. A testnet on one machine refuses any but `default`. Default: the namespace of the command or its context.',
        ),
      labels: labelsSchema.optional().describe('Kubernetes labels, for your own use.'),
      annotations: annotationsSchema.optional().describe('Kubernetes annotations, for your own use.'),
    })
    .describe('Name, namespace, labels and annotations, as in any Kubernetes object.'),
})
