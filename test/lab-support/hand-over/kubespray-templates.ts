import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../../src/process/run-program.ts';

/** A checkout of Kubespray. Its `ansible-playbook` must be in the PATH. */
export const KUBESPRAY = process.env['KUBEWRIGHT_TEST_KUBESPRAY'] ?? '';

const DEFAULTS = [
  ...['defaults/main', 'vars/main'].map((folder) => `kubespray_defaults/${folder}`),
  ...['calico_defaults', 'cilium', 'flannel'].map((role) => `network_plugin/${role}/defaults`),
  ...['ansible', 'metrics_server', 'policy_controller/calico'].map((role) => `kubernetes-apps/${role}/defaults`),
];

/** Kubespray's tasks set these. */
const OF_TASKS = {
  kube_service_addresses: '10.96.0.0/16',
  kube_apiserver_global_endpoint: 'https://localhost:6443',
  clusterIP: '{{ skydns_server }}',
  forwardTarget: '{{ skydns_server }}',
  upstreamForwardTarget: '/etc/resolv.conf',
  host_architecture: 'amd64',
  ansible_python_interpreter: '{{ ansible_playbook_python }}',
  etcd_access_addresses: '',
  calico_apiserver_cabundle: '',
};

/** Renders templates with Ansible into a new folder. `templates` chooses their names, by role. */
export async function renderKubespray(
  folder: string,
  templates: Readonly<Record<string, RegExp>>,
  variables: object,
): Promise<void> {
  const filesIn = (below: string, names: RegExp): readonly string[] =>
    readdirSync(join(KUBESPRAY, 'roles', below), { recursive: true, encoding: 'utf8' })
      .filter((name) => names.test(name))
      .map((name) => join(KUBESPRAY, 'roles', below, name));
  const sources = Object.entries(templates).flatMap(([role, names]) => filesIn(`${role}/templates`, names));
  const content = `{% for file in sources %}{{ lookup('template', file) }}\n---\n{% endfor %}`;
  const play = {
    hosts: 'all',
    gather_facts: false,
    vars_files: DEFAULTS.flatMap((below) => filesIn(below, /\.yml$/)),
    tasks: [{ copy: { content, dest: join(folder, 'rendered.yaml') } }],
  };
  mkdirSync(folder);
  // These templates include each other.
  symlinkSync(join(KUBESPRAY, 'roles/kubernetes-apps/ansible/templates'), join(folder, 'templates'));
  writeFileSync(join(folder, 'play.json'), JSON.stringify([play]));
  writeFileSync(join(folder, 'hosts'), '[k8s_cluster]\nlocalhost\n[kube_control_plane]\nlocalhost\n');
  const extra = JSON.stringify({ ...OF_TASKS, sources, ...variables });
  // Ansible rejects pipes that do not block.
  const shell =
    'ansible-playbook -c local -i hosts -e "$1" play.json < /dev/null > log 2>&1 || { cat log >&2; exit 1; }';
  await runProgram('sh', ['-c', shell, 'sh', extra], { cwd: folder });
}
