// The metrics that clients serve themselves, and their rows on the dashboard. No test checks the names, so compare them
// with the client's `/metrics` when you change its pinned version.

import { cometbftMetrics, cometbftRow } from '../cometbft/dashboard.ts'
import { gethMetrics, gethRow } from '../ethereum/dashboard.ts'
export const clientMetrics = { ...cometbftMetrics, ...gethMetrics }
export const clientRows = [cometbftRow, gethRow]
