// An API server fills its cache of a custom resource only after the first request, and rejects selectors until then.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseSearch } from '../../src/facts/dependents/parse-search.ts';
import { searchScript } from '../../src/facts/dependents/search-script.ts';
import { readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const ADDRESS = '10.9.9.9';
const local = new LocalPrograms();
beforeAll(() => serveAsControlPlane(local));
afterAll(() => local.remove());

const definitionOf = (group: string, kind: string): object => ({
  ...{ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' },
  metadata: { name: `${kind.toLowerCase()}s.${group}` },
  spec: {
    ...{ group, scope: 'Cluster', names: { kind, plural: `${kind.toLowerCase()}s` } },
    versions: [
      {
        ...{ name: 'v1', served: true, storage: true },
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
});

function create(items: readonly object[]): void {
  writeFileSync(local.root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', local.root.at('objects.json'));
}

function define(items: readonly object[]): void {
  create(items);
  local.kubectl('wait', '--for=condition=Established', 'crd', '--all');
}

const search = () => parseSearch(readOn(local, searchScript([ADDRESS])), [ADDRESS]);

it('the search for an address waits for no custom resource that nobody has asked for yet', () => {
  define(Array.from({ length: 10 }, (_none, index) => definitionOf('example.org', `Cold${index}`)));
  expect(search()).toMatchObject({ value: { unread: [] } });
  const counts = local.kubectl('get', '--raw', '/metrics').match(/^apiserver_request_total.*example.org.*"LIST".*/gm)!;
  expect(counts.map((line) => /code="(\d+)"/.exec(line)![1])).toEqual(Array(10).fill('200'));
});

it('leaves out the HostEndpoints that Calico keeps for nodes', () => {
  define([definitionOf('crd.projectcalico.org', 'HostEndpoint')]);
  const endpointOf = (metadata: object): object => ({
    ...{ apiVersion: 'crd.projectcalico.org/v1', kind: 'HostEndpoint' },
    ...{ metadata, spec: { expectedIPs: [ADDRESS] } },
  });
  const labels = { 'projectcalico.org/created-by': 'calico-kube-controllers' };
  create([endpointOf({ name: 'own' }), endpointOf({ name: 'automatic', labels })]);
  expect(search()).toMatchObject({ value: { mentions: [{ name: 'own' }], unread: [] } });
});
