import { expect, it } from 'vitest';
import { reportJson } from '../contract/report.ts';
import { renderReport } from './findings.ts';
import { paintFor } from './paint.ts';

const paint = paintFor(false);
const finding = {
  why: 'the member is dead',
  fix: 'run apply',
  evidence: ['etcd members: cp-1, cp-2', 'nodes: cp-1, cp-2, cp-3'],
};

it('shows the gravest first, then what is not known, then the sum', () => {
  const findings = [
    {
      ...finding,
      code: 'certificate-ends',
      severity: 'warning' as const,
      node: 'cp-1',
      title: 'a certificate ends in 20 days',
    },
    {
      ...finding,
      code: 'etcd-member-missing',
      severity: 'error' as const,
      node: 'cp-3',
      title: 'etcd has no member for cp-3',
    },
    {
      ...finding,
      code: 'certificate-ends',
      severity: 'warning' as const,
      node: 'cp-0',
      title: 'a certificate ends in 20 days',
      evidence: [],
    },
  ];
  expect(
    renderReport(
      reportJson(findings, [
        {
          node: 'w-1',
          what: 'its proxy',
          why: 'it could not be reached',
          advice: ['no route to host', 'next: look at its network'],
        },
      ]),
      paint,
    ),
  ).toMatchInlineSnapshot(`
      "error  etcd-member-missing  cp-3
        etcd has no member for cp-3
        seen: etcd members: cp-1, cp-2
        seen: nodes: cp-1, cp-2, cp-3
        why:  the member is dead
        fix:  run apply

      warning  certificate-ends  cp-0, cp-1
        a certificate ends in 20 days
        seen: cp-1: etcd members: cp-1, cp-2
        seen: cp-1: nodes: cp-1, cp-2, cp-3
        why:  the member is dead
        fix:  run apply

      could not be checked
        w-1: its proxy: it could not be reached
          no route to host
          next: look at its network

      not ok: 1 error, 1 warning, 1 check without a result
      "
    `);
});

it('tells once what was found on several nodes, and of each what is its own', () => {
  const shared = { ...finding, severity: 'notice' as const, evidence: ['cgroup v1 is mounted'] };
  const cgroups = ['w-3', 'w-1', 'w-2', 'cp-1'].map((node) => ({
    ...shared,
    code: 'cgroup-unfit',
    node,
    title: 'the node has cgroup v1',
  }));
  const disks = ['cp-1', 'w-1'].map((node) => ({
    ...shared,
    code: 'disk-full',
    node,
    title: 'too little space',
    evidence: [`/var has ${node.length} MiB`],
    fix: `grow ${node}`,
  }));
  const unseen = ['cp-1', 'cp-2'].map((node) => ({ node, what: 'product_uuid', why: "it is the host's" }));
  expect(renderReport(reportJson([...cgroups, ...disks], unseen), paint)).toMatchInlineSnapshot(`
    "notice  cgroup-unfit  cp-1, w-1 to w-3
      the node has cgroup v1
      seen: cgroup v1 is mounted
      why:  the member is dead
      fix:  run apply

    notice  disk-full  cp-1, w-1
      too little space
      seen: cp-1: /var has 4 MiB
      seen: w-1: /var has 3 MiB
      why:  the member is dead
      fix:  cp-1: grow cp-1
      fix:  w-1: grow w-1

    could not be checked
      cp-1, cp-2: product_uuid: it is the host's

    not ok: 2 notices, 1 check without a result
    "
  `);
});

it('is one line when all is well', () => {
  expect(renderReport(reportJson([], []), paint)).toBe('ok: nothing found\n');
});

it('counts a finding of several nodes once', () => {
  const shared = { ...finding, code: 'token-endless', severity: 'warning' as const, title: 'a token never expires' };
  const findings = ['cp-1', 'cp-2'].map((node) => ({ ...shared, node }));
  const text = renderReport(reportJson(findings, []), paint);
  expect(text.match(/^(warning|ok).*/gm)).toEqual(['warning  token-endless  cp-1, cp-2', 'ok: 1 warning']);
  const { code, severity, title, evidence, why, fix } = shared;
  const ofCluster = { code, severity, title, evidence, why, fix };
  expect(renderReport(reportJson([...findings, ofCluster], []), paint)).toContain('ok: 2 warnings\n');
});

it('sums up with one number for each severity, and one for the checks without a result', () => {
  const { node: _node, ...ofCluster } = { ...finding, node: '', code: 'x', severity: 'error' as const, title: 't' };
  const findings = [ofCluster, ...['cp-1', 'cp-2'].map((node) => ({ ...ofCluster, node }))];
  const unknown = [
    ...['w-1', 'w-2'].map((node) => ({ node, what: 'disks', why: 'late' })),
    { node: 'w-3', what: 'certificates', why: 'off' },
    { what: 'DNS', why: 'late' },
    { what: 'metrics', why: 'late' },
  ];
  expect(renderReport(reportJson(findings, unknown), paint)).toMatch(
    /\nnot ok: 2 errors, 4 checks without a result\n$/,
  );
});
