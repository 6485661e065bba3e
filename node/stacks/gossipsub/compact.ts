// Adds compact block relay (BIP 152, gossip/compact/) below the gossipsub router, which sees only whole blocks. The
// relay's messages travel on the gossip stream, under a topic that has no mesh and is never forwarded. A peer asks for
// compact blocks by subscribing to that topic.
import type { RPC } from '@libp2p/gossipsub/message'
import { CompactRelay, type CompactRelayInit } from '../../gossip/compact/relay.ts'
import type { BlockForm, PeerId } from '../../port/stack.ts'
import type { GossipSubRouter } from './library.ts'
import type { ProtocolNames } from './options.ts'

interface RelayParts extends Omit<CompactRelayInit, 'repeats' | 'deliver' | 'send' | 'after'> {
  readonly onSent: (form: BlockForm, bytes: number) => void
}

/** Replaces blocks in the RPCs that the router sends, and restores them in those it receives. */
export function relayCompactly(router: GossipSubRouter, names: ProtocolNames, parts: RelayParts): CompactRelay {
  const blocks = names.topic('block')
  const send = router.sendRpc.bind(router)
  const handle = router.handleReceivedMessage.bind(router)
  const subscribe = router.sendSubscriptions.bind(router)
  const counted = (form: BlockForm, topic: string, data: Uint8Array): RPC.Message => {
    parts.onSent(form, topic.length + data.length)
    return { topic, data }
  }
  const relay = new CompactRelay({
    ...parts,
    repeats: (id, from) => {
      if (!router.seenCache.has(id)) return false
      router.score.duplicateMessage(from, id, blocks)
      router.mcache.observeDuplicate(id, from)
      return true
    },
    deliver: (_id, data, from) => {
      const peer = router.peers.get(from)
      // An error in the library is not the peer's fault.
      if (peer !== undefined) handle(peer, { topic: blocks, data }).catch(() => undefined)
    },
    send: (to, data) => send(to, { subscriptions: [], messages: [counted('missing', names.compact, data)] }),
    after: (delayMs, run) => setTimeout(run, delayMs).unref(),
  })
  const compacted = (message: RPC.Message, to: PeerId): RPC.Message => {
    if (message.topic !== blocks || !message.data) return message
    const compact = router.topics.get(names.compact)?.has(to) && relay.compact(message.data, to)
    return compact ? counted('compact', names.compact, compact) : counted('whole', blocks, message.data)
  }
  router.sendRpc = (to, rpc) => send(to, { ...rpc, messages: rpc.messages.map(message => compacted(message, to)) })
  router.sendSubscriptions = (to, topics, isOn) =>
    subscribe(to, topics.includes(blocks) ? [...topics, names.compact] : topics, isOn)
  router.handleReceivedMessage = async (from, message) => {
    if (message.topic !== names.compact) await handle(from, message)
    else relay.receive(message.data ?? new Uint8Array(0), from.toString())
  }
  return relay
}
