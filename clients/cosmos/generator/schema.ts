// Reads the protobuf types of a chain from the file descriptors that its node serves. Pure.
import protobuf from 'protobufjs'

/**
 * The parts of google/protobuf/descriptor.proto that Trellis reads. The options of gogoproto, cosmos_proto and
 * cosmos.msg are extensions, which other readers drop. Here they are plain fields with the same numbers.
 */
const DESCRIPTORS = `
  syntax = "proto2";
  message Files { repeated File files = 1; }
  message File {
    optional string package_name = 2; repeated Message messages = 4; repeated Enum enums = 5; repeated Service services = 6;
  }
  message Message {
    optional string name = 1; repeated Field fields = 2; repeated Message messages = 3; repeated Enum enums = 4;
    optional MessageOptions options = 7;
  }
  message MessageOptions { repeated string signers = 11110000; }
  message Field {
    optional string name = 1; optional int32 number = 3; optional int32 label = 4; optional int32 type = 5;
    optional string type_name = 6; optional FieldOptions options = 8; optional int32 oneof_index = 9;
  }
  message FieldOptions {
    optional bool deprecated = 3; optional bool nullable = 65001; optional string custom_type = 65003;
    optional string cast_type = 65007; optional string accepts = 93001; optional string scalar = 93002;
  }
  message Enum { optional string name = 1; repeated EnumValue values = 2; }
  message EnumValue { optional string name = 1; optional int32 number = 2; }
  message Service { optional string name = 1; repeated Method methods = 2; }
  message Method { optional string name = 1; optional string input = 2; optional string output = 3; }
`
const REPEATED = 3
/**
 * The kinds of fields are in the order of their numbers in a descriptor, from 1 on. The gap is the group, whose
 * encoding proto3 does not have.
 */
// biome-ignore format: a list of words
const KINDS = [
  'double', 'float', 'int64', 'uint64', 'int32', 'fixed64', 'fixed32', 'bool', 'string', undefined, 'message', 'bytes',
  'uint32', 'enum', 'sfixed32', 'sfixed64', 'sint32', 'sint64',
] as const

export const ANY = 'google.protobuf.Any'
export const DURATION = 'google.protobuf.Duration'
export const TIMESTAMP = 'google.protobuf.Timestamp'

export interface ProtoField {
  readonly name: string
  readonly number: number
  readonly kind: NonNullable<(typeof KINDS)[number]>
  /** The full name of the field's message or enum. */
  readonly typeName?: string | undefined
  readonly isRepeated?: boolean
  /** Whether gogoproto makes the field a value, and not a pointer. */
  readonly isRequired?: boolean
  readonly isDeprecated?: boolean | undefined
  /** All fields of one `oneof` have the same number here. */
  readonly oneof?: number | undefined
  /** The Go type that gogoproto gives the field, such as `cosmossdk.io/math.Int`. */
  readonly goType?: string | undefined
  /** The annotation of cosmos_proto, such as `cosmos.AddressString`. */
  readonly scalar?: string | undefined
  /** The interface that the content of an `Any` must implement. */
  readonly accepts?: string | undefined
}

/** A shape is a protobuf message type. */
export interface ProtoShape {
  readonly name: string
  readonly fields: readonly ProtoField[]
  /** The names of the fields that say who signs the message. */
  readonly signers: readonly string[]
}

interface ProtoMethod {
  /** The full name, such as `cosmos.bank.v1beta1.Query.Balance`. */
  readonly name: string
  readonly input: string
  readonly output: string
}

export interface ProtoSchema {
  readonly shapes: ReadonlyMap<string, ProtoShape>
  readonly enums: ReadonlyMap<string, ReadonlyMap<string, number>>
  readonly methods: ReadonlyMap<string, ProtoMethod>
}

interface Scope {
  readonly messages: readonly MessageDescriptor[]
  readonly enums: readonly { name: string; values: readonly { name: string; number?: number }[] }[]
}

interface MessageDescriptor extends Scope {
  readonly name: string
  readonly fields: readonly FieldDescriptor[]
  readonly options?: { signers: readonly string[] }
}

interface FieldDescriptor extends Record<'number' | 'label' | 'type', number> {
  readonly name: string
  readonly typeName?: string
  readonly oneofIndex?: number
  readonly options?: Partial<
    Record<'deprecated' | 'nullable', boolean> & Record<'customType' | 'castType' | 'accepts' | 'scalar', string>
  >
}

interface FileDescriptor extends Scope {
  readonly packageName?: string
  readonly services: readonly { name: string; methods: readonly ProtoMethod[] }[]
}

const withoutDot = (name: string): string => name.replace(/^\./, '')

function fieldOf({ name, number, label, type, typeName, oneofIndex, options = {} }: FieldDescriptor): ProtoField[] {
  const kind = KINDS[type - 1]
  if (!kind) return []
  const field = {
    name,
    number,
    kind,
    typeName: typeName && withoutDot(typeName),
    isRepeated: label === REPEATED,
    isRequired: options.nullable === false,
    isDeprecated: options.deprecated,
    oneof: oneofIndex,
    goType: options.customType ?? options.castType,
    scalar: options.scalar,
    accepts: options.accepts,
  }
  return [field]
}

/** Reads a `FileDescriptorSet`. It resolves no names, so a file whose imports are missing does no harm. */
export function readSchema(descriptors: Uint8Array): ProtoSchema {
  const shapes = new Map<string, ProtoShape>()
  const enums = new Map<string, Map<string, number>>()
  const methods = new Map<string, ProtoMethod>()

  function addScope(scope: Scope, prefix: string): void {
    for (const { name, values } of scope.enums)
      enums.set(prefix + name, new Map(values.map(value => [value.name, value.number ?? 0])))
    for (const message of scope.messages) {
      const name = prefix + message.name
      shapes.set(name, { name, fields: message.fields.flatMap(fieldOf), signers: message.options?.signers ?? [] })
      addScope(message, `${name}.`)
    }
  }

  const type = protobuf.parse(DESCRIPTORS).root.lookupType('Files')
  for (const file of type.toObject(type.decode(descriptors), { arrays: true }).files as FileDescriptor[]) {
    const prefix = file.packageName ? `${file.packageName}.` : ''
    addScope(file, prefix)
    for (const service of file.services)
      for (const method of service.methods) {
        const name = `${prefix}${service.name}.${method.name}`
        methods.set(name, { name, input: withoutDot(method.input), output: withoutDot(method.output) })
      }
  }
  return { shapes, enums, methods }
}

export const withoutPackage = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
