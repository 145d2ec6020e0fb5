import type { Limit } from './limit.ts';

export const NODE_LIMITS: Readonly<Record<string, Limit>> = {
  'node-computation': {
    feature: 'more than 100 million steps of computation in one event',
    difference: 'computation takes no time, so it delays no timer and no reply',
  },
  'node-idle': {
    feature: 'no timer, socket or server that keeps its process alive',
    difference: 'the process stays idle, whereas real Node would exit',
  },
  'node-options': {
    feature: 'the variable NODE_OPTIONS',
    difference: 'it has no effect, so preloaded modules are missing',
  },
  'node-measurements': {
    feature: 'measurements of memory, CPU or performance',
    difference: 'they are constants that show no load',
  },
  'node-shared-objects': {
    feature: 'changed prototypes of built-in classes, or changed exports of modules such as util',
    difference: 'all processes of a run see the changes',
  },
  'node-vm-context': {
    feature: 'a new context of node:vm',
    difference: 'its code sees the real clock and the real Math.random, so a replay can differ',
  },
  'node-openssl-random': {
    feature: 'ECDSA, DSA, random RSA padding or Diffie-Hellman keys',
    difference: "their bytes come from OpenSSL's real random number generator, so a replay can differ",
  },
  'node-time-zone': {
    feature: 'a TZ value that is not a time zone name',
    difference: 'local time is UTC',
  },
  'node-permissions': {
    feature: 'file permissions that deny an access, or another user id',
    difference: 'a process runs as root, and may access every file',
  },
  'node-system-files': {
    feature: '/proc, /sys or an uncommon device',
    difference: 'these files do not exist',
  },
  'node-disk-space': {
    feature: 'fs.statfs',
    difference: 'the disk always looks half full',
  },
  'node-direct-io': {
    feature: 'the flag O_DIRECT',
    difference: 'writes still go through the cache, and buffers need no alignment',
  },
  'node-blocking-sync': {
    feature: 'a blocking sync, such as fsyncSync, on a slow or stalled disk',
    difference: 'it takes no time',
  },
};
