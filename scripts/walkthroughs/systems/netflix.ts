import { HEAL, type Walkthrough } from '../walkthrough.ts';

export const WALKTHROUGH: Walkthrough = {
  architecture: {
    components: {
      devices: ['fail over between zones and regions', /^c\d/],
      'gateway of a zone': ['load shedder, breakers, caches, event log', /^\w+-\d$/],
      'catalogue and billing': ['fallback: sd, basic plan', /profiles/],
      profiles: ['fallback: popular titles', /profiles/],
      'user records': ['a quorum per region', /profiles|users/],
    },
    links: [
      ['devices', 'gateway of a zone', 'play', 'browse'],
      ['gateway of a zone', 'catalogue and billing', 'get-encoding', 'get-plan'],
      ['gateway of a zone', 'profiles', 'look', 'consume'],
      ['gateway of a zone', 'user records', 'store-users'],
    ],
  },
  healthy: {
    Admit: ['device -> gateway: play title=$title view=$view | profile=$user operation=$play'],
    'Look up': [
      'gateway -> catalogue*: get-encoding | $title operation=$play',
      'catalogue* --> gateway: *',
      'gateway -> billing*: get-plan | $user operation=$play',
      'billing* --> gateway: *',
    ],
    Play: ['gateway --> device: playing encoding=* isDegraded=false | !sd'],
    Count: ['gateway -> profiles: consume view=$view', 'profiles --> gateway: | true'],
  },
  partition: {
    during: 'device -> gateway',
    isolates: ['gateway'],
    millis: 1000,
    steps: {
      'Time out': [
        'device -> gateway: play title=$title view=$view',
        'gateway -x catalogue*: get-encoding | $title operation=$play',
        'gateway -x billing*: get-plan | $user operation=$play',
      ],
      Degrade: ['gateway --> device: playing encoding=sd isDegraded=true', 'gateway -x profiles: consume view=$view'],
      Count: [HEAL, 'gateway -> profiles: consume view=$view', 'profiles --> gateway: | true'],
    },
  },
};
