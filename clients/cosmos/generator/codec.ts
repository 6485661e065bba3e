// Converts between protobuf and the JSON notation of *drafts*, the generator's transactions and queries before they are
// signed (docs/guides/transactions.md). Pure.
import { bech32 } from '@scure/base'
import protobuf from 'protobufjs'
import type { Draft, DraftValue } from '../../../api/workload/generator.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import { ANY, DURATION, type ProtoField, type ProtoSchema, type ProtoShape, TIMESTAMP } from './schema.ts'

export type MessageFields = Draft['content']
/** A typed message has the name of its type in `@type`, which is how a draft writes an `Any`. */
export type Typed = MessageFields & { readonly '@type': string }

/** Decoding stops at this depth. The SDK itself refuses to unpack more than ten levels of `Any`. */
const MAX_DEPTH = 32
/** A `LegacyDec` is sent as a whole number with this many implied decimal places. */
const DECIMAL_PLACES = 18
const NANOSECOND_PLACES = 9
/** Nested messages are encoded as bytes, and enums as numbers. Any other kind is a type of protobufjs itself. */
const WIRE_TYPES: Partial<Record<ProtoField['kind'], string>> = { message: 'bytes', enum: 'int32' }
const PER_SECOND = { s: 1n, ms: 1_000n, ns: 1_000_000_000n }

/** Returns whether the value is an object with fields, and not a list or a simple value. */
export const isFields = (value: DraftValue | undefined): value is MessageFields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns whether the value is a message that names its `@type`. */
export const isTyped = (value: DraftValue | undefined): value is Typed =>
  isFields(value) && typeof value['@type'] === 'string'

/** Returns the items of a list, or a single value as a list. */
export const asItems = (value: DraftValue | undefined): readonly DraftValue[] => {
  if (value === undefined || value === null) return []
  return Array.isArray(value) ? value : [value]
}

/** Returns the values at a path such as `balances.amount`, from all items of each list on the way. */
export const valuesAt = (value: DraftValue | undefined, path: string): readonly DraftValue[] =>
  path
    .split('.')
    .reduce((values, name) => values.flatMap(each => (isFields(each) ? asItems(each[name]) : [])), asItems(value))

/** Returns the first value at a path as text, or an empty text if there is none. */
export const textAt = (value: DraftValue | undefined, path: string): string => String(valuesAt(value, path)[0] ?? '')

/** Returns all objects within a value, itself included. */
export const objectsIn = (value: DraftValue | undefined): MessageFields[] =>
  asItems(value).flatMap(each => (isFields(each) ? [each, ...Object.values(each).flatMap(objectsIn)] : []))

export const isIntegerKind = (kind: ProtoField['kind']): boolean => /int|fixed/.test(kind)

/**
 * Returns a safe name for a field. The name becomes part of the code that protobufjs generates, so a name that a node
 * has sent is never used.
 */
const wireName = ({ number }: ProtoField): string => `field${number}`

const isFixedPoint = ({ goType = '' }: ProtoField): boolean => /\.(Legacy)?Dec$/.test(goType)

/** Returns a decimal number times ten to the power of `places`, or undefined if the text is not a number. */
function scaled(text: string, places: number): bigint | undefined {
  const [, whole, fraction = ''] = /^(-?\d+)(?:\.(\d+))?$/.exec(text) ?? []
  return whole ? BigInt(whole + fraction.padEnd(places, '0').slice(0, places)) : undefined
}

/** Formats a whole number with `places` implied decimal places. It is the inverse of `scaled`. */
function unscaled(value: bigint, places: number): string {
  const digits = String(value < 0n ? -value : value).padStart(places + 1, '0')
  const fraction = digits.slice(-places).replace(/0+$/, '')
  return `${value < 0n ? '-' : ''}${digits.slice(0, -places)}${fraction && `.${fraction}`}`
}

/** Reads a time such as `2027-01-04T10:00:00Z` as nanoseconds since the epoch. */
function nanosecondsOf(text: string): bigint | undefined {
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN
  return Number.isNaN(ms) ? undefined : BigInt(ms) * 1_000_000n
}

/**
 * Reads digits, or a time with the unit in which the field counts from the epoch, such as `2027-01-04T10:00:00Z in ns`.
 */
function integerOf(text: string): string | undefined {
  if (/^-?\d+$/.test(text)) return text
  const [, time = '', unit = 's'] = /^(\S+) in (s|ms|ns)$/.exec(text) ?? []
  const nanoseconds = nanosecondsOf(time)
  if (nanoseconds === undefined) return undefined
  return String((nanoseconds * PER_SECOND[unit as keyof typeof PER_SECOND]) / PER_SECOND.ns)
}

/** Reads the text of a bytes field: as hex after `0x`, as bech32 if the field is an address, and else as UTF-8. */
function bytesOf(text: string, { goType = '' }: ProtoField): Uint8Array {
  if (/^0x([0-9a-f]{2})*$/i.test(text)) return Uint8Array.fromHex(text.slice(2))
  const address = goType.endsWith('Address') && bech32.decodeUnsafe(text)
  return address ? bech32.fromWords(address.words) : Buffer.from(text)
}

/** Encodes and decodes any message of a chain, from the schema that its node has served. */
export class ProtoCodec {
  readonly schema: ProtoSchema
  readonly #wireTypes = new Map<ProtoShape, protobuf.Type>()

  constructor(schema: ProtoSchema) {
    this.schema = schema
  }

  /**
   * Encodes a message. `place` names it in errors.
   * @throws ImpossibleDraft that names the field which does not fit
   */
  encode(typeName: string, value: DraftValue, place = typeName): Uint8Array {
    const shape = this.#shapeOf(typeName)
    if (!isFields(value)) throw new ImpossibleDraft(`${place} must be an object with the fields of ${typeName}`)
    const wire: Record<string, unknown> = {}
    for (const [name, fieldValue] of Object.entries(value)) {
      if (name === '@type' || fieldValue === null) continue
      const field = shape.fields.find(each => each.name === name)
      const names = () => shape.fields.map(each => each.name).join(', ')
      if (!field) throw new ImpossibleDraft(`${place} has no field ${name}: write one of ${names()}`)
      const toWire = (item: DraftValue) => this.#toWire(field, item, `${place}.${name}`)
      wire[wireName(field)] = field.isRepeated ? asItems(fieldValue).map(toWire) : toWire(fieldValue)
    }
    const type = this.#wireTypeOf(shape)
    return type.encode(type.fromObject(wire)).finish()
  }

  /** Returns the message as an `Any`. @throws ImpossibleDraft */
  pack(message: DraftValue, place = 'a message'): { typeUrl: string; value: Uint8Array } {
    if (!isTyped(message)) throw new ImpossibleDraft(`${place} needs "@type", such as cosmos.bank.v1beta1.MsgSend`)
    const name = message['@type'].replace(/^\//, '')
    return { typeUrl: `/${name}`, value: this.encode(name, message) }
  }

  /**
   * Decodes a message. Whole numbers are present even if they are 0, because 0 is often the first id.
   * @throws Error if the bytes are malformed
   */
  decode(typeName: string, bytes: Uint8Array, depth = 0): MessageFields {
    const shape = this.schema.shapes.get(typeName)
    if (!shape || depth > MAX_DEPTH) return {}
    const type = this.#wireTypeOf(shape)
    const wire = type.toObject(type.decode(bytes), { longs: String })
    const entries = shape.fields.flatMap(field => {
      const isCounted = isIntegerKind(field.kind) && !field.isRepeated && field.oneof === undefined
      const value = wire[wireName(field)] ?? (isCounted ? 0 : undefined)
      const fromWire = (item: unknown) => this.#fromWire(field, item, depth)
      return value === undefined ? [] : [[field.name, field.isRepeated ? value.map(fromWire) : fromWire(value)]]
    })
    return Object.fromEntries(entries)
  }

  #shapeOf(typeName: string): ProtoShape {
    const shape = this.schema.shapes.get(typeName)
    if (!shape) throw new ImpossibleDraft(`this chain has no type ${typeName}`)
    return shape
  }

  /** Returns a protobufjs type in which nested messages are plain bytes, so it depends on no other type. */
  #wireTypeOf(shape: ProtoShape): protobuf.Type {
    return this.#wireTypes.getOrInsertComputed(shape, () => {
      const fields = shape.fields.map(field => {
        const { number, kind, isRepeated } = field
        const type = WIRE_TYPES[kind] ?? kind
        return [
          wireName(field),
          { id: number, type, ...(isRepeated && { rule: 'repeated', options: { packed: true } }) },
        ]
      })
      // With proto3, protobufjs would drop an empty nested message and a zero in a oneof, and refuse invalid UTF-8.
      const Wire = { edition: 'proto2', fields: Object.fromEntries(fields) }
      return protobuf.Root.fromJSON({ nested: { Wire } }).lookupType('Wire')
    })
  }

  /**
   * Converts one value of a draft into what protobufjs encodes.
   * @throws ImpossibleDraft if it does not fit the field
   */
  #toWire(field: ProtoField, value: DraftValue, place: string): unknown {
    const { kind, typeName = '' } = field
    const text = String(value)
    const must = <T>(result: T | undefined, what: string): T => {
      if (result === undefined) throw new ImpossibleDraft(`${place} must be ${what}, and is ${JSON.stringify(value)}`)
      return result
    }
    const inSeconds = (nanoseconds: bigint) =>
      this.encode(typeName, {
        seconds: String(nanoseconds / PER_SECOND.ns),
        nanos: Number(nanoseconds % PER_SECOND.ns) || null,
      })
    if (typeName === TIMESTAMP) return inSeconds(must(nanosecondsOf(text), 'a time such as {now+30s}'))
    if (typeName === DURATION)
      return inSeconds(must(scaled(text.replace(/s$/, ''), NANOSECOND_PLACES), 'seconds such as 30s'))
    if (typeName === ANY) {
      const packed = this.pack(value, place)
      return this.encode(ANY, { type_url: packed.typeUrl, value: `0x${packed.value.toHex()}` })
    }
    if (kind === 'message') return this.encode(typeName, value, place)
    if (kind === 'enum') {
      const values = this.schema.enums.get(typeName) ?? new Map<string, number>()
      return must(values.get(text) ?? integerOf(text), `one of ${[...values.keys()].join(', ')}`)
    }
    if (kind === 'bool') return text === 'true'
    if (isIntegerKind(kind)) return must(integerOf(text), 'a whole number')
    const written = isFixedPoint(field) ? String(must(scaled(text, DECIMAL_PLACES), 'a number such as 0.5')) : text
    return kind === 'bytes' ? bytesOf(written, field) : written
  }

  /** Converts one value that protobufjs has decoded into the notation of drafts. */
  #fromWire(field: ProtoField, value: unknown, depth: number): DraftValue {
    const { kind, typeName = '', goType = '' } = field
    if (kind === 'message') return this.#nestedFromWire(typeName, value as Uint8Array, depth + 1)
    if (kind === 'bool') return value === true
    if (kind === 'enum') {
      const known = this.schema.enums.get(typeName)?.entries()
      return known?.find(([, number]) => number === value)?.[0] ?? String(value)
    }
    if (kind === 'bytes' && !/(Dec|Int|Uint)$/.test(goType)) return `0x${(value as Uint8Array).toHex()}`
    const text = kind === 'bytes' ? Buffer.from(value as Uint8Array).toString() : String(value)
    return isFixedPoint(field) && /^-?\d+$/.test(text) ? unscaled(BigInt(text), DECIMAL_PLACES) : text
  }

  /** Decodes a nested message. An `Any` is unpacked, and a time or a duration becomes a text. */
  #nestedFromWire(typeName: string, bytes: Uint8Array, depth: number): DraftValue {
    const fields = this.decode(typeName, bytes, depth)
    if (typeName === ANY) {
      const name = textAt(fields, 'type_url').replace(/^.*\//, '')
      return { '@type': name, ...this.decode(name, Uint8Array.fromHex(textAt(fields, 'value').slice(2)), depth + 1) }
    }
    if (typeName !== DURATION && typeName !== TIMESTAMP) return fields
    const nanoseconds = BigInt(textAt(fields, 'seconds')) * PER_SECOND.ns + BigInt(textAt(fields, 'nanos'))
    if (typeName === DURATION) return `${unscaled(nanoseconds, NANOSECOND_PLACES)}s`
    return new Date(Number(nanoseconds / 1_000_000n)).toJSON() ?? ''
  }
}
