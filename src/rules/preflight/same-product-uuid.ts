import { definePreflightRule } from './preflight-rule.ts';
import { sameIdentity } from './evidence/shared-by-hosts.ts';

export const sameProductUuid = definePreflightRule({
  code: 'twin-product-uuid',
  severity: 'error',
  title: 'two machines have the same product_uuid',
  why:
    'they are copies of one virtual machine. ' +
    'Storage and cloud drivers identify machines by it, and kubeadm requires a unique one',
  fix: 'give one of them another UUID in its hypervisor',
  judge: (view) => [
    ...sameIdentity(view, 'product_uuid'),
    ...view.fresh.flatMap(({ node, host: { identity } }) => {
      const { productUuid } = identity;
      return productUuid.state === 'known' ? [] : [{ node: node.name, what: 'product_uuid', why: productUuid.why }];
    }),
  ],
});
