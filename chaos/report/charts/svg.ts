// The SVG elements of the charts. The HTML report renders the components of this folder to text, and the live page
// (web/) renders them in the browser. They call `h` in place of JSX, because Node.js runs these files directly and
// cannot load .tsx.

import { type ComponentChildren, h, type JSX, type SVGAttributes } from 'preact'

/** Rounds to a tenth of a pixel, which keeps the report small. */
export const roundPixels = (value: number): number => Math.round(value * 10) / 10

/** Creates an SVG element as `h` does, and rounds its numeric attributes with `roundPixels`. */
export function svg(
  tag: keyof JSX.IntrinsicSVGElements,
  attributes: SVGAttributes,
  ...children: ComponentChildren[]
): ComponentChildren {
  const entries = Object.entries(attributes)
  const rounded = entries.map(([name, value]) => [name, typeof value === 'number' ? roundPixels(value) : value])
  return h(tag, Object.fromEntries(rounded), ...children)
}
