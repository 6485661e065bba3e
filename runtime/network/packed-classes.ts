// Unpacks the link rules that the net agent gets for large testnets. A rule with many peers has a digest in place of
// its list of classes. The field `packed` contains the list in the format of api/observing/compact.ts. It is left out
// once the net agent has the list, which keeps renewals small. A *class* is a list of peers that get the same link.
import { z } from 'zod'
import { namedClassesSchema } from '../../api/observing/compact.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { textDigest, unpackText } from '../../foundation/text/packed-text.ts'
import { LeaseRefused } from './experiment-rows.ts'
import { MAX_AGENT_REQUEST_BYTES } from './limits.ts'

/** The classes of 1,200 nodes take about 10 kB. A machine has some hundred pods at most. */
const MAX_PACKED_CHARS = 32_768
const MAX_KEPT = 512

const referenceSchema = z.strictObject({ digest: z.string(), packed: z.string().max(MAX_PACKED_CHARS).optional() })
export type ClassesReference = z.infer<typeof referenceSchema>
/** A request with such a link rule has no other. */
const requestSchema = z.looseObject({ rows: z.tuple([z.looseObject({ classes: referenceSchema })]) })

export class PackedClasses {
  readonly #packed = new RecentMap<string, string>(MAX_KEPT)

  /**
   * Returns the body of a request with its list of classes, still unchecked.
   * @throws LeaseRefused for an unknown digest
   */
  expand(body: unknown): unknown {
    const { data } = requestSchema.safeParse(body)
    if (!data) return body
    const [row] = data.rows
    const { digest, packed = this.#packed.get(digest) } = row.classes
    if (packed === undefined || textDigest(packed) !== digest)
      throw new LeaseRefused('unknown', 'rows.0.classes', 'this agent has no classes with that digest; send them')
    try {
      const named = namedClassesSchema.parse(JSON.parse(unpackText(packed, MAX_AGENT_REQUEST_BYTES)))
      this.#packed.set(digest, packed)
      // The kernel knows peers by their addresses alone.
      const classes = named.map(({ names, hosts, ...rest }) => ({
        ...rest,
        peers: names.map((name, at) => ({ name, host: hosts[at], peerId: '' })),
      }))
      return { ...data, rows: [{ ...row, classes }] }
    } catch {
      // The body stays packed, so the later check of the request refuses it and names the field.
      return body
    }
  }
}
