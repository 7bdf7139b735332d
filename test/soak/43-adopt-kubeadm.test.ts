import { testAdoption } from '../lab-support/adoption/adoption-tests.ts';
import { buildAsDocumented } from '../lab-support/adoption/documented-cluster.ts';
import { DOCUMENTED_LAB } from '../lab-support/adoption/foreign-cluster.ts';

testAdoption(DOCUMENTED_LAB, buildAsDocumented);
