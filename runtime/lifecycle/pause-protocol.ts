// The messages between a node and the child that stops it. The node sends `begin`, and once the child is ready its listening
// sockets, one a message, and `stop`.
export type ToPauseChild =
  | { readonly kind: 'public' }
  | { readonly kind: 'admin' }
  | {
      readonly kind: 'begin'
      readonly parent: number
      readonly until: number
      readonly dataDir: string
      readonly adminToken: string | undefined
    }
  /** Stop the parent, then answer the client that requested it: its connection comes with this message. */
  | { readonly kind: 'stop' }

/** The child is ready to stop its parent. */
export type FromPauseChild = { readonly kind: 'ready' }
