#!/usr/bin/env node
// Release 1.0.0, which knows only protocol 1.
import { runNode } from './run.ts'

runNode('previous')
