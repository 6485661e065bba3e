#!/usr/bin/env node
// Release 1.1.0, which knows both protocols.
import { runNode } from './run.ts'

runNode('next')
