// The search field, and the dialog with the block, transaction or account that was found.
import { useEffect, useRef, useState } from 'preact/hooks'
import { required } from '../../foundation/required.ts'
import type { LookupItem, LookupResult } from '../model/lookup.ts'
import type { PageStore } from '../state/store.ts'
import { Fact, groupedDigits, HashLink, mounted, type OnLookUp, Verified } from './elements.tsx'

/** The dialog links at most this many parents or transactions of a block. */
const MAX_LINKS = 96

export function LookupForm({ onLookUp }: { onLookUp: OnLookUp }) {
  const field = useRef<HTMLInputElement>(null)
  const submit = (event: Event): void => {
    event.preventDefault()
    onLookUp(mounted(field).value.trim())
  }
  return (
    <search>
      <form class="controls" onSubmit={submit}>
        <input
          ref={field}
          type="search"
          aria-label="Height, hash or account"
          placeholder="Height, hash or account"
          spellcheck={false}
        />
        <button type="submit">Look up</button>
      </form>
    </search>
  )
}

/** Shows the results for a query. When the reader closes it, it calls `onLookUp` with the empty query. */
export function LookupDialog({ store, query, onLookUp }: { store: PageStore; query: string; onLookUp: OnLookUp }) {
  const dialog = useRef<HTMLDialogElement>(null)
  const [found, setFound] = useState<readonly LookupResult[] | string>([])
  useEffect(() => {
    let isCurrent = true
    mounted(dialog).showModal()
    // The link that had the focus is about to disappear.
    required(mounted(dialog).querySelector('button'), 'the button that closes the dialog').focus()
    setFound('Searching…')
    void store
      .lookUp(query)
      .then(
        results => (results.length > 0 ? results : 'The nodes that were asked do not know it.'),
        error => `No result: ${error.message}.`,
      )
      .then(results => isCurrent && setFound(results))
    return () => {
      isCurrent = false
    }
  }, [store, query])
  return (
    <dialog ref={dialog} class="card" aria-labelledby="lookup-title" onClose={() => onLookUp('')}>
      <header>
        <h2 id="lookup-title">Lookup</h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </header>
      <div aria-live="polite">
        {typeof found === 'string' ? (
          <p class="soft">{found}</p>
        ) : (
          found.map(({ item, reportedBy }) => (
            <article key={reportedBy}>
              <header>
                <h3>{item.kind}</h3>
                {reportedBy === null ? (
                  <Verified />
                ) : (
                  <span class="badge warn">reported by {reportedBy}, not verified</span>
                )}
              </header>
              <dl>
                {Object.entries(factsOf(item, onLookUp)).map(([name, value]) => (
                  <Fact key={name} name={name}>
                    {value}
                  </Fact>
                ))}
              </dl>
            </article>
          ))
        )}
      </div>
    </dialog>
  )
}

function factsOf(item: LookupItem, onLookUp: OnLookUp) {
  const link = (hash: string) => <HashLink key={hash} hash={hash} onLookUp={onLookUp} />
  const links = (hashes: readonly string[]) => [hashes.slice(0, MAX_LINKS).map(link), hashes.length > MAX_LINKS && '…']
  const whole = (hash: string) => <span class="hash">{hash}</span>
  const finality = (finalized: boolean): string => (finalized ? 'finalized' : 'on the main chain, not finalized')
  switch (item.kind) {
    case 'block':
      return {
        Hash: whole(item.hash),
        Height: groupedDigits(item.height),
        State: item.canonical ? finality(item.finalized) : 'not on the main chain',
        Time: new Date(item.timestamp).toLocaleString(),
        Producer: link(item.producer),
        Parents: links(item.parents),
        Transactions: [groupedDigits(item.transactions.length), links(item.transactions)],
      }
    case 'transaction': {
      if (item.state === 'pending') return { Id: whole(item.id), State: 'waiting in the pool' }
      const { transfer } = item
      return {
        Id: whole(item.id),
        State: finality(item.finalized),
        Block: [groupedDigits(item.height), link(item.block)],
        ...(transfer && {
          Sender: link(transfer.sender),
          Recipient: link(transfer.recipient),
          Amount: groupedDigits(transfer.amount),
        }),
      }
    }
    case 'account':
      return {
        Address: whole(item.address),
        Balance: item.balance === 0 && item.nonce === 0 ? '0; the account was never used' : groupedDigits(item.balance),
        Nonce: groupedDigits(item.nonce),
        'At block': [groupedDigits(item.head.height), link(item.head.hash)],
      }
  }
}
