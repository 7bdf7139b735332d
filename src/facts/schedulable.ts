import type { NodeFact } from './cluster-facts.ts';

/** Key of the taint that keeps applications away from a control plane. */
export const CONTROL_PLANE_TAINT = 'node-role.kubernetes.io/control-plane';
/** With this label, which kubeadm sets too, MetalLB and the load balancers of clouds do not use a node. */
export const NO_BALANCER_LABEL = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** kubewright has removed both from this node. Without the annotation, it leaves them as the user has set them. */
export const OPENED_ANNOTATION = 'kubewright.dev/schedulable';

export const isControlPlaneTaint = ({ key, effect }: NodeFact['taints'][number]): boolean =>
  key === CONTROL_PLANE_TAINT && effect === 'NoSchedule';

export const wasOpened = (node: NodeFact | undefined): boolean => OPENED_ANNOTATION in (node?.annotations ?? {});
