// The TypeScript types and gRPC definitions of the kademlia stack's services, whose fields this folder's proto files
// describe. The names are CasperLabs': a *deploy* is a transaction, a *rank* a height, and a *summary* a signed header.
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js'
import { fromJSON } from '@grpc/proto-loader'
// Generated from the proto files by `npm run generate`.
import protocol from './protocol.json' with { type: 'json' }

export interface NodeMessage {
  readonly id: Buffer
  readonly host: string
  readonly discoveryPort: number
  readonly protocolPort: number
  readonly chainId: string
  readonly peerId: string
  readonly behindNat?: boolean
}
/** Every request has this field. It may be missing, because Protocol Buffers has no required fields. */
export interface WithSender {
  readonly sender: NodeMessage | null
}
/** The fields that a sender must set after the first Ping on a connection, which has the others. */
export type Sender = Pick<NodeMessage, 'id' | 'chainId'>

export interface WithEndorsement {
  readonly endorsement: Buffer
}
export interface NewsResponse {
  readonly isNew: boolean
}
export interface BlockSummaryMessage {
  readonly header: Buffer
}
export interface ChunkHeader {
  readonly compressionAlgorithm: string
  readonly contentLength: number
  readonly originalContentLength: number
}
export interface Chunk {
  readonly header: ChunkHeader | null
  readonly data: Buffer
}
export interface Chunks {
  readonly chunks: readonly Chunk[]
}
export interface ChunkOptions {
  readonly chunkSize: number
  readonly acceptedCompressionAlgorithms: readonly string[]
}
export interface AskFrame {
  readonly body: Buffer
}

type Method<Request, Response> = MethodDefinition<Request & WithSender, Response>

export interface KademliaService extends ServiceDefinition {
  Ping: Method<WithEndorsement, WithEndorsement & { readonly callee: NodeMessage | null }>
  Lookup: Method<{ readonly id: Buffer }, { readonly nodes: readonly NodeMessage[] }>
}
export interface GossipService extends ServiceDefinition {
  NewBlocks: Method<{ readonly blockHashes: readonly Buffer[] }, NewsResponse>
  NewDeploys: Method<{ readonly deployHashes: readonly Buffer[] }, NewsResponse>
  NewVotes: Method<{ readonly votes: readonly Buffer[] }, NewsResponse>
  StreamAncestorBlockSummaries: Method<
    {
      readonly targetBlockHashes: readonly Buffer[]
      readonly knownBlockHashes: readonly Buffer[]
      readonly maxDepth: number
    },
    BlockSummaryMessage
  >
  StreamDagTipBlockSummaries: Method<unknown, BlockSummaryMessage>
  StreamDagSliceBlockSummaries: Method<{ readonly startRank: number; readonly endRank: number }, BlockSummaryMessage>
  GetBlockChunked: Method<{ readonly blockHash: Buffer; readonly excludeDeployBodies: boolean } & ChunkOptions, Chunk>
  StreamDeploysChunked: Method<
    { readonly deployHashes: readonly Buffer[]; readonly blockHash: Buffer } & ChunkOptions,
    Chunks
  >
  Ask: Method<{ readonly method: string; readonly body: Buffer }, AskFrame>
}

const definitions = fromJSON(protocol as unknown as Parameters<typeof fromJSON>[0], { defaults: true, arrays: true })
const named = <Definition>(name: string) => definitions[`trellis.kademlia.${name}`] as unknown as Definition

export const kademliaService = named<KademliaService>('KademliaService')
export const gossipService = named<GossipService>('GossipService')

interface MessageType<Message> {
  serialize(message: Message): Buffer
  deserialize(bytes: Buffer): Message
}
export interface BlockWithoutDeploys {
  readonly header: Buffer
  readonly deployHashes: readonly Buffer[]
  readonly youngDeploys: readonly Buffer[]
}
export const blockWithoutDeploys = named<MessageType<BlockWithoutDeploys>>('BlockWithoutDeploys')
