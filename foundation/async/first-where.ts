// A binary search with an asynchronous test.

/** Returns the first number from `from` on for which the test holds, as it does for all after it; `end` when none below `end` does. */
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
