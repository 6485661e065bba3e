// Gives a text and a colour to a value of a Grafana panel, or to a range, so that no panel depends on colour alone.
import type { Color, Meaning } from './panel.ts'

export const exactly = (value: number, text: string, color: Color): Meaning => ({ from: value, to: value, text, color })
export const atLeast = (from: number, text: string, color: Color): Meaning => ({ from, to: null, text, color })
