import { testKubesprayLayout } from '../../lab-support/adoption/kubespray-tests.ts';

testKubesprayLayout('1.36.3', '1.37.3');
