// A binary search with an asynchronous test.

/**
 * Returns the smallest whole number in [from, end) for which `holds` is true, or `end` if there is none.
 * Once the test is true for a number, it must be true for all larger ones.
 */
export async function firstWhere(from: number, end: number, holds: (at: number) => Promise<boolean>): Promise<number> {
  let low = from
  let high = end
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (await holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}
