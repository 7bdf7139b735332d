import { error, form, notice, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for cloud controllers. */
export const cloudProblemCodes = {
  'cloud-provider-invalid': form(
    'is not external',
    'Kubernetes has no code for single clouds',
    "external, and add your cloud's controller to spec.addons",
  ),
  'cloud-provider-missing': error(
    'the file has a cloud controller, but no cloud provider',
    'the controller initialises only nodes whose kubelets wait for it',
    'write cloudProvider: external under spec',
  ),
  'cloud-controller-unmarked': warning(
    'an add-on looks like a cloud controller, but is not marked as one',
    'without spec.cloudProvider, it initialises no node. Without the mark, it waits for nodes that wait for it',
    'write spec.cloudProvider: external, and cloudController: true in the entry. ' +
      'If it is not meant to initialise nodes, write cloudController: false',
  ),
  'cloud-controller-missing': notice(
    'no add-on is the cloud controller',
    'a new node takes no pods until a controller has initialised it',
    'add the controller to spec.addons with cloudController: true, unless the cluster runs one already',
  ),
  'extra-address-invalid': form(
    'is neither an IP address nor a DNS name',
    "it goes into the serving certificate of the node's kubelet",
    'an address like 203.0.113.7, or a name in lower case',
  ),
  'extra-address-taken': error(
    'a further address of a node belongs to something else',
    'with a certificate for it, the node could pass for another node or for the API',
    'remove it',
  ),
} as const;
