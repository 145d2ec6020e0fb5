import { testAnyPlan } from '../../helpers/any-plan/test-any-plan.ts';

testAnyPlan('evcache');
