import { AGREEING_REPLICAS, testReplicaCases } from '../helpers/replica-cases.ts';

testReplicaCases('live', AGREEING_REPLICAS);
