import { testKubesprayLayout } from '../../lab-support/adoption/kubespray-tests.ts';

// Most clusters of Kubespray are like this one, with etcd 3.5 as a unit.
testKubesprayLayout('1.33.4', '1.34.3');
