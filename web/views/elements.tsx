// The small components and hooks that several cards use.

import type { ComponentChildren, RefObject } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Branch } from '../../api/observing/branch.ts'
import { shortHash } from '../../api/values/hash.ts'
import { required } from '../../foundation/required.ts'

export type OnLookUp = (query: string) => void

/** Formats a number with commas between the thousands. A missing number becomes a dash. */
export const groupedDigits = (value: number | null | undefined): string => value?.toLocaleString('en') ?? '–'

export const Card = (props: { id: string; title: string; beside?: ComponentChildren; children: ComponentChildren }) => (
  <section class="card" id={props.id} aria-labelledby={`${props.id}-title`}>
    <header>
      <h2 id={`${props.id}-title`}>{props.title}</h2>
      {props.beside}
    </header>
    {props.children}
  </section>
)

export const Fact = ({ name, children }: { name: string; children: ComponentChildren }) => (
  <div>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </div>
)

export const Table = ({ columns, children }: { columns: readonly string[]; children: ComponentChildren }) => (
  <div class="scrolling">
    <table>
      <thead>
        <tr>
          {columns.map(name => (
            <th scope="col" key={name}>
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  </div>
)

export const BranchName = ({ branch: { name, colour } }: { branch: Branch }) => (
  <span class="branch-name" style={{ background: `var(--b${colour})` }}>
    {name}
  </span>
)

export const HashLink = ({ hash, onLookUp }: { hash: string; onLookUp: OnLookUp }) => (
  <button type="button" class="link hash" title={hash} onClick={() => onLookUp(hash)}>
    {shortHash(hash, 8)}
  </button>
)

/** Marks values that come from the light node, and no others. */
export const Verified = () => <span class="badge verified">✓ verified in this browser</span>

/** Returns the element of a ref. Call it only in an effect or a handler, when the element has been rendered. */
export const mounted = <Target extends Element>(ref: RefObject<Target | null>): Target =>
  required(ref.current, 'the element')

/** Returns the size of an element in pixels. Before the first layout it is 0. */
export function useSize(element: RefObject<HTMLElement | null>): { width: number; height: number } {
  const [size, setSize] = useState({ width: 0, height: 0 })
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry && setSize(entry.contentRect))
    observer.observe(mounted(element))
    return () => observer.disconnect()
  }, [element])
  return size
}
