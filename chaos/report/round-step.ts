/** The smallest of ... 0.5, 1, 2, 5, 10, 20 ... that is at least `rough`, which must be positive. */
export function roundStep(rough: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(rough))
  return [1, 2, 5, 10].map(factor => factor * magnitude).find(candidate => candidate >= rough)!
}
