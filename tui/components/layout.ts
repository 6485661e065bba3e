// Boxes for Ink's flexbox layout. A list must know its height to render only its visible rows, so `Area` measures the
// room that the layout has given it, and its children read that with `useArea`.
import { Box, type BoxProps, type DOMElement, measureElement } from 'ink'
import {
  createContext,
  createElement as h,
  type ReactNode,
  type RefAttributes,
  use,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import { MIN_SCREEN, type ScreenSize } from '../model/window.ts'

type BoxWithChildren = BoxProps & { readonly children?: ReactNode }

export const AreaContext = createContext<ScreenSize>(MIN_SCREEN)

/** Returns the size of the nearest `Area` around the component, or else that of the window. */
export const useArea = (): ScreenSize => use(AreaContext)

/**
 * Returns a ref for a box, and the size of that box. Until the first layout, the size is that of the enclosing area.
 */
export function useMeasuredBox() {
  const ref = useRef<DOMElement>(null)
  const [size, setSize] = useState(useArea())
  // Ink's `useBoxMetrics` reports a size asynchronously. A layout effect lets nested areas settle in a single update.
  useLayoutEffect(() => {
    if (!ref.current) return
    const { width, height } = measureElement(ref.current)
    if (width !== size.columns || height !== size.rows) setSize({ columns: width, rows: height })
  })
  return { ref, size }
}

/**
 * Stacks its children, tells them its size, and hides what does not fit. By default it takes all the room that its
 * siblings leave. Its size must never depend on its children, because they depend on its size.
 */
export function Area({ children, ...style }: BoxWithChildren) {
  const { ref, size } = useMeasuredBox()
  return h(
    Box,
    { ref, flexDirection: 'column', flexGrow: 1, flexShrink: 0, flexBasis: 0, overflowY: 'hidden', ...style },
    h(AreaContext, { value: size }, children),
  )
}

/** Stacks its children, and is as high as they are. */
export const Stacked = (props: BoxWithChildren & RefAttributes<DOMElement>) =>
  h(Box, { flexDirection: 'column', flexShrink: 0, ...props })

/** Puts its children side by side on one line, after the margin of the screen. */
export const Inline = (props: BoxWithChildren) => h(Box, { paddingLeft: 1, height: 1, flexShrink: 0, ...props })

/** Shows as many of its children as fit on one line. The others wrap to a second line, which is hidden. */
export const AsManyAsFit = (props: BoxWithChildren) =>
  h(Box, { flexWrap: 'wrap', height: 1, overflowY: 'hidden', ...props })
