import { STUCK_REPLICA, testReplicaCases } from '../helpers/replica-cases.ts';

testReplicaCases('live', [STUCK_REPLICA]);
