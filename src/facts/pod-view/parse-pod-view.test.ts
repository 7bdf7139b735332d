import { describe, expect, it } from 'vitest';
import { parsePodView } from './parse-pod-view.ts';
import type { PodViewFacts } from './pod-view-facts.ts';
import { encodeAnswer, podViewBroken, podViewWell, type RecordedAnswer } from './testing/recorded-pod-view.ts';

function facts(recorded: RecordedAnswer, changed: RecordedAnswer = {}): PodViewFacts {
  const fact = parsePodView(encodeAnswer(recorded, changed));
  if (fact.state !== 'known') throw new Error(fact.why);
  return fact.value;
}

/** The answers for one node, one a line. */
function shown(podView: PodViewFacts, node: string): readonly string[] {
  const answers = podView.answers[node];
  if (answers?.state !== 'known') return [`${answers?.state}: ${answers?.why}`];
  return answers.value.map(
    ({ question, isRight, detail }) => `${isRight ? 'right' : 'wrong'} ${Object.values(question).join(' ')}: ${detail}`,
  );
}

describe('parseInside', () => {
  it('judges answers over IPv6: any probe pod for the service, and the right one for a peer', () => {
    const reply = Buffer.from(JSON.stringify({ responses: ['probe-aaaa1'] })).toString('base64');
    const asked = `cp-1|service6|0|${reply}\ncp-1|peer6 w-1|0|${reply}\n`;
    expect(shown(facts(podViewWell, { asked }), 'cp-1')).toEqual([
      'right service true: probe-aaaa1',
      'wrong peer w-1 true: probe-aaaa1',
    ]);
  });

  it('reads pods and whether they are ready', () => {
    const { probePods, dnsPods } = facts(podViewWell);
    expect(probePods.map(({ node, name, isReady }) => [node, name, isReady])).toEqual([
      ['cp-1', 'probe-aaaa1', true],
      ['w-1', 'probe-aaaa2', true],
      ['w-2', 'probe-aaaa3', false],
    ]);
    expect(dnsPods.filter(({ isReady }) => isReady)).toHaveLength(2);
  });

  it('says why a pod does not start', () => {
    const warnings =
      'probe-aaaa3|Back-off\nprobe-aaaa3|Failed to create pod sandbox: open /run/flannel/subnet.env\n' +
      'probe-aaaa1|Unhealthy\n';
    expect(facts(podViewWell, { warnings }).probePods.map(({ obstacle }) => obstacle)).toEqual([
      undefined,
      undefined,
      'Failed to create pod sandbox: open /run/flannel/subnet.env',
    ]);
  });

  it('reads the answers of a cluster that is well', () => {
    expect(shown(facts(podViewWell), 'w-1')).toEqual([
      'right name: Client sent an HTTP request to an HTTPS server.',
      'right service: Client sent an HTTP request to an HTTPS server.',
      'right dns coredns-a cp-1: 1 addresses',
      'right dns coredns-b w-1: 1 addresses',
      'right peer cp-1: probe-aaaa1',
    ]);
  });

  it('reads the answers where CoreDNS is dead and where a pod could not be spoken to', () => {
    const podView = facts(podViewBroken);
    expect(shown(podView, 'cp-1')).toEqual([
      'unknown: kubewright could not connect to its probe pod: error: ' +
        'unable to forward port because pod is not running. Current status=Pending',
    ]);
    expect(shown(podView, 'w-1').map((line) => line.slice(0, 60))).toEqual([
      'wrong name: host and/or port param are invalid. lookup kuber',
      'right service: Client sent an HTTP request to an HTTPS serve',
      'right dns coredns-a cp-1: 1 addresses',
      'wrong dns coredns-b w-1: reading from udp connection failed.',
      'right peer cp-1: probe-aaaa1',
    ]);
  });

  it('takes an answer of another pod than the one asked for wrong', () => {
    const probes = (podViewWell.probes ?? '').replace('probe-aaaa1', 'probe-zzzz1');
    expect(shown(facts(podViewWell, { probes }), 'w-1')).toContain('wrong peer cp-1: probe-aaaa1');
  });

  it('counts the nodes that have figures', () =>
    expect(facts(podViewWell).metrics).toEqual({ state: 'known', value: { nodes: ['cp-1', 'w-1'], complaint: '' } }));

  it('keeps what kubectl top complained of', () =>
    expect(
      facts(podViewWell, { 'top.exit': '1\n', 'top.error': 'error: Metrics API not available\n' }).metrics,
    ).toEqual({
      state: 'known',
      value: { nodes: [], complaint: 'error: Metrics API not available' },
    }));

  it('knows nothing where the pods could not be made', () =>
    expect(
      parsePodView(
        encodeAnswer(podViewWell, { 'create.exit': '1\n', 'create.error': 'Error from server (Forbidden): no\n' }),
      ),
    ).toEqual({
      state: 'unknown',
      why: 'the probe pods could not be created or found: Error from server (Forbidden): no',
    }));
});
