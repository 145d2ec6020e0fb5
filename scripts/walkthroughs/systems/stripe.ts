import { HEAL, type Walkthrough } from '../walkthrough.ts';

export const WALKTHROUGH: Walkthrough = {
  architecture: {
    components: {
      clients: ['retry under one key', /^c\d/],
      'API servers': ['stateless; each runs a completer', /^api/],
      'card network': ['moves money once per token', /^card/],
      'database primary': ['keys, ledger, outbox', /^db/],
      'standby and third voter': ['copy of the log; fenced lease', /^db/],
      broker: ['queues events for webhooks', /^broker/],
    },
    links: [
      ['clients', 'API servers', 'post-payment'],
      ['API servers', 'card network', 'move-money'],
      ['API servers', 'database primary', 'transact'],
      ['database primary', 'standby and third voter', 'replicate', 'lease-renewal'],
      ['database primary', 'broker', 'deliver'],
    ],
  },
  healthy: {
    Claim: [
      'client -> API-server: post-payment charge key=$key | request=$request',
      'API-server -> database: transact claim-key | $key $request',
      'database -> API-server: selected',
      'database -> standby: replicate | claim-key $key',
      'standby --> database: | isOk=true',
      'database --> API-server: claimed token=$token',
    ],
    Charge: ['API-server -> card-network: move-money token=$token', 'card-network --> API-server: accepted'],
    Record: ['API-server -> database: transact record-reply | $key', 'database --> API-server: committed'],
    Finish: [
      'API-server -> database: transact finish-key | $key',
      'database --> API-server: committed',
      'API-server --> client: done id=$token',
    ],
  },
  partition: {
    during: 'card-network --> API-server',
    isolates: ['API-server'],
    millis: 1800,
    steps: {
      Doubt: [
        'client -> API-server: post-payment charge key=$key | $request',
        'API-server -> card-network: move-money token=$token',
        'card-network --x API-server: accepted',
        'API-server -x card-network: move-money token=$token',
      ],
      'Take over': [
        'other-server -> database: transact claim-key | $key isCompleting=true',
        'database --> other-server: claimed point=started',
      ],
      Repeat: [
        'other-server -> card-network: move-money token=$token',
        'card-network --> other-server: accepted',
        'other-server -> database: transact finish-key | $key',
      ],
      Retry: [
        HEAL,
        'client -> other-server: post-payment charge key=$key | $request',
        'other-server -> database: transact claim-key | $key',
        'database --> other-server: answered',
        'other-server --> client: done id=$token',
      ],
    },
  },
};
