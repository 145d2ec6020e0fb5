#!/usr/bin/env node
import { extname } from 'node:path';

// This applies only to modules that are loaded later. So this file imports none, and the build bundles nothing into it.
process.setSourceMapsEnabled(true);
await import(new URL(`start${extname(import.meta.url)}`, import.meta.url).href);
