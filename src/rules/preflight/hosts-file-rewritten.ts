import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** cloud-init uses the last line. With `localhost`, it changes only the line of 127.0.1.1. */
const REWRITES = /:\s*(true|template|yes|on|1)\s*(\s#.*)?$/i;

export const hostsFileRewritten = defineMachineRule({
  code: 'hosts-file-rewritten',
  severity: 'warning',
  grades: "a notice where cloud-init has a template for the file: the plan adds the endpoint's name to it",
  title: 'cloud-init overwrites /etc/hosts at each boot',
  why: "after a reboot, the endpoint's name is missing and the node does not find the API",
  fix:
    'add a line "127.0.0.1 ENDPOINT" to the template in /etc/cloud/templates, ' +
    'or set manage_etc_hosts: false in the user data of the instance',
  judgeMachine: ({ host: { files }, preflight: { cloudInitHosts } }) => {
    const evidence = cloudInitHosts.slice(-1).filter((line) => REWRITES.test(line.replaceAll(/['"]/g, '')));
    const template = CLOUD_HOSTS_TEMPLATES.find((path) => files[path]?.type === 'file');
    if (template === undefined || evidence.length === 0) return evidence;
    return [
      {
        severity: 'notice',
        evidence,
        title: "cloud-init overwrites /etc/hosts at each boot; the plan adds the endpoint's name to its template",
        fix: `nothing to do: see ${template} in the plan`,
      },
    ];
  },
});
