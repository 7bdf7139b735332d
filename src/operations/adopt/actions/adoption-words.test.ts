import { expect, it } from 'vitest';
import type { Action } from '../../../actions/action.ts';
import { kindOf } from '../../../actions/kinds.ts';
import { adoptionExamples } from '../testing/adoption-examples.ts';

const wordsOf = (actions: readonly Action[]): string =>
  `\n${actions.map((action) => kindOf(action).words()).join('\n')}\n`;

it('says each action of an adoption in words', () => {
  expect(wordsOf(adoptionExamples)).toMatchInlineSnapshot(`
    "
    record the old layout in /var/lib/kubewright/adoption
    delete the old units and the copies for --undo, give the old directories to the cluster, and update a copy of admin.conf in /root/.kube/config
    delete the record of the adoption
    keep the old shared settings in ConfigMap kube-system/kubewright
    record that the adoption is finished, and delete the old shared settings
    remove /etc/kubernetes/manifests/nginx-proxy.yml, and wait until port 6443 is free
    restore kubeconfig.conf of ConfigMap kube-system/kube-proxy
    point kubeconfig.conf of ConfigMap kube-system/kube-proxy to https://api.demo.kubewright.internal:7443
    let kubeadm issue certificates for etcd from /etc/ssl/etcd/ssl/ca.pem
    add an etcd member on cp-2 as a learner, and give it a vote when it has caught up
    pin 1 image, so that a full disk does not remove them
    take over the leadership of etcd, if https://10.0.0.31:2379 has it
    remove the etcd learner that an interrupted run has left on cp-2, with its data
    stop etcd.service, and run its member as a static pod with the name cp-2
    remove the static pod of etcd, and start etcd.service with the same data
    wait until the kubelet of w-1 reports that it is Ready
    "
  `);
});
