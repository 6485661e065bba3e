import type { DashboardState } from '../model/state.ts'

/** Every view is a function of these props, and of the room that it gets. */
export interface ViewProps {
  readonly state: DashboardState
  /** Ages and countdowns refer to this time, in milliseconds since the epoch. */
  readonly now: number
}
