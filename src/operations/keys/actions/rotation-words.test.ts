import { expect, it } from 'vitest';
import type { Action } from '../../../actions/action.ts';
import { kindOf } from '../../../actions/kinds.ts';
import { caRotationExamples } from '../testing/ca-rotation-examples.ts';
import { saKeyExamples } from '../testing/sa-key-examples.ts';

const wordsOf = (actions: readonly Action[]): string =>
  `\n${actions.map((action) => kindOf(action).words()).join('\n')}\n`;

it('says each action of a rotation of the CAs in words', () => {
  expect(wordsOf(caRotationExamples)).toMatchInlineSnapshot(`
    "
    make new CAs for the cluster, for etcd and for the front proxy
    add the new CAs to the components of cp-2
    issue the certificates of cp-2 with the new CAs
    remove the old CAs from the components of cp-2
    add the new CA to the kubelet and the API proxy of w-1
    give the kubelet of w-1 certificates of the new CA
    remove the old CA from the kubelet and the API proxy of w-1
    publish the old and the new CA in the cluster
    publish only the new CAs in the cluster
    wait until the pods on w-1 have the new CA
    restart the pods of 2 workloads that may use the API: kube-system/DaemonSet/kube-proxy, shop/Deployment/web
    check that every node accepts certificates of the new CA
    issue /etc/kubernetes/admin.conf of cp-2 with the new CA
    remove the old CAs from w-1
    "
  `);
});

it('says each action of a rotation of the service account key in words', () => {
  expect(wordsOf(saKeyExamples)).toMatchInlineSnapshot(`
    "
    make a new key for service account tokens
    let the API server of cp-2 accept tokens of the old and the new key
    let the API server of cp-2 sign tokens with the new key
    let the API server of cp-2 accept only tokens of the new key
    let the controller manager of cp-2 sign tokens with the new key
    check that every API server accepts the new key
    check that every API server signs tokens with the new key, and accepts those of the others
    check that every API server accepts only the new key
    replace the tokens in Secrets
    restart the kubelet of w-1, so that its pods get new tokens
    wait 5 minutes, until programs have read their new tokens
    remove the files of the rotation from cp-2
    "
  `);
});
