// Stands in for the types of Preact when `tsc -p .` checks the code that runs in Node.js (see `paths` in tsconfig.json).
//
// Preact's own types load those of the DOM. Globals such as `name`, `status` and `event` would then exist in every file, and a
// forgotten variable would pass the check. `tsc -p web` checks the components of chaos/report against Preact's own types.

export interface VNode {
  readonly type: unknown
  readonly props: object
}

export type ComponentChildren = VNode | string | number | boolean | null | undefined | readonly ComponentChildren[]

export type SVGAttributes = Readonly<Record<string, string | number | undefined>>

export namespace JSX {
  export type IntrinsicSVGElements = Record<string, SVGAttributes>
}

export function h<Props>(
  type: string | ((props: Props) => ComponentChildren),
  props: NoInfer<Props> | null,
  ...children: ComponentChildren[]
): VNode

export function toChildArray(children: ComponentChildren): (VNode | string | number)[]
