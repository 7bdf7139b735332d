import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import { etcdFlagOf, KUBEADM_REQUESTS, RESOURCE_NAMES } from '../../model/pod-settings.ts';
import { amountOf } from '../../model/quantity.ts';
import { isSecretSetting } from '../../util/credential-forms.ts';
import { formatPath, valueAt, type DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { secretIn, shown } from '../shown-value.ts';
import { placedNodes, type Check } from './check.ts';
import { placedVariables } from './placed-settings.ts';

/** The kubelet ignores a manifest with a request above its limit, so the component would not run. */
export const checkResources: Check = (file) => {
  const controlPlanes = placedNodes(file).filter(({ node }) => node.role === 'control-plane');
  const findings = controlPlanes.flatMap(({ index }) =>
    controlPlaneComponents.flatMap((component) =>
      RESOURCE_NAMES.flatMap((resource): readonly SpecFinding[] => {
        const placeOf = (group: string): DocumentPath | undefined =>
          [['nodes', index], ['controlPlane']]
            .map((level) => ['spec', ...level, component, 'resources', group, resource])
            .find((path) => valueAt(file, path) !== undefined);
        const [path, ofRequest] = [placeOf('limits'), placeOf('requests')];
        if (path === undefined) return [];
        const limit = String(valueAt(file, path));
        const request = ofRequest ? String(valueAt(file, ofRequest)) : KUBEADM_REQUESTS[component][resource];
        if (amountOf(resource, request) <= amountOf(resource, limit)) return [];
        const whose = ofRequest === undefined ? "kubeadm's request" : 'the request';
        return [
          {
            code: 'resources-invalid',
            path,
            message: `the ${resource} limit ${limit} of ${CONTROL_PLANE_PROGRAMS[component]} is below ${whose} of ${request}`,
            fix: `raise the limit, or write a request of at most ${limit}`,
          },
        ];
      }),
    ),
  );
  return [...new Map(findings.map((each) => [`${formatPath(each.path)} ${each.message}`, each])).values()];
};

export const checkVariables: Check = (file, { sourceAt }) =>
  placedVariables(file).flatMap(({ component, name, value, path }): readonly SpecFinding[] => {
    const flaw = flawOfVariable(component, name, sourceAt(path) ?? String(value));
    return flaw === undefined ? [] : [{ code: 'env-invalid', path, ...flaw }];
  });

/** Go's runtime, `parseByteCount`. */
const GO_MEMORY = /^(off|\d+(B|[KMGT]iB)?)?$/;

function flawOfVariable(
  component: ControlPlaneComponent,
  name: string,
  text: string,
): Pick<SpecFinding, 'message' | 'why' | 'fix'> | undefined {
  if (secretIn(text) !== undefined || isSecretSetting(name, text))
    return {
      message: `${name} may contain a secret`,
      why: 'plans show it, and so does the pod in the API',
      fix: 'remove it. For a proxy, allow the control planes by their addresses',
    };
  const flag = component === 'etcd' ? etcdFlagOf(name) : undefined;
  if (flag !== undefined)
    return {
      message: `etcd reads ${name} as a flag`,
      why: 'kubewright checks only flags, and etcd does not start if it has both',
      fix: flag === 'data-dir' ? 'write it as spec.controlPlane.etcd.dataDir' : `write ${flag} under extraArgs`,
    };
  if (/\p{Cc}|\$[($]/u.test(text))
    return {
      message: `${name} contains a control character, "$(" or "$$"`,
      why: 'the value must be one line, and the kubelet would replace a reference to another variable',
      fix: 'write the value itself, in one line',
    };
  if (name === 'GOMEMLIMIT' && !GO_MEMORY.test(text))
    return {
      message: `GOMEMLIMIT ${shown(text)} is not an amount that Go accepts`,
      fix: 'write a whole number with MiB or GiB, like 7GiB',
    };
  return undefined;
}
