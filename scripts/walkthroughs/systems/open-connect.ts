import type { Walkthrough } from '../walkthrough.ts';

export const WALKTHROUGH: Walkthrough = {
  architecture: {
    components: {
      devices: ['choose a bitrate per segment', /^c\d/],
      'appliances at providers': ['popular titles, all lowest bitrates', /^isp/],
      'appliances at exchanges': ['the long tail', /^ix/],
      origin: ['catalogue, placement, steering', /^origin/],
    },
    links: [
      ['devices', 'appliances at providers', 'get'],
      ['devices', 'appliances at exchanges', 'get'],
      ['devices', 'origin', 'steer'],
      ['appliances at providers', 'appliances at exchanges', 'get'],
      ['appliances at exchanges', 'origin', 'get'],
      ['origin', 'appliances at providers', 'poll'],
      ['origin', 'appliances at exchanges', 'poll'],
    ],
  },
  healthy: {
    Steer: [
      'device -> origin: steer title=* | local=$provider operation=$stream',
      'origin --> device: version=* sources.length=3',
    ],
    'Start low': ['device -> provider: get url=$low | operation=$stream', 'provider --> device: $content | !null'],
    'Step up': [
      'device -> exchange: get url=$high | !$low operation=$stream',
      'exchange --> device: $content',
      'device -> exchange: get url=$high | operation=$stream',
      'exchange --> device: $content',
    ],
  },
  partition: {
    during: 'device -> exchange',
    isolates: ['provider'],
    millis: 2000,
    steps: {
      'Time out': [
        'device -> provider: get url=$low | operation=$stream',
        'provider --> device: $content',
        'device -x exchange: get url=$high | operation=$stream',
      ],
      'Fail over': [
        'device -> provider: get url=$low | operation=$stream',
        'device -x exchange: get url=$low | operation=$stream',
        'provider --> device: $content',
      ],
      'Play on': ['device -x origin: steer title=*', 'device -> provider: get url=*', 'provider --> device: * | !null'],
    },
  },
};
