import { agentOf } from '../../../../facts/probes/agent-of.ts';
import type { ContainerJson } from '../../../../facts/probes/workload-json.ts';
import type { FoundAgent } from '../../../../model/network-agent.ts';
import { messageIn, textAt, type Message } from './protobuf.ts';

/** Numbers of fields (generated.proto of apps/v1 and core/v1). Lists are paths. */
const DAEMON_SET = { podSpec: [2, 2, 2] } as const;
const POD = { volumes: 1, containers: 2, hostNetwork: 11, initContainers: 20 } as const;
const VOLUME = { name: 1, hostPath: [2, 1, 1] } as const;
const CONTAINER = { name: 1, image: 2, command: 3, args: 4, env: 7, mounts: 9, probeCommand: [11, 1, 1, 1] } as const;
const VARIABLE = { name: 1, value: 2 } as const;
const MOUNT = { name: 1, readOnly: 2 } as const;

function allAt(message: Message, ...[field = 0, ...more]: readonly number[]): readonly Buffer[] {
  const values = message.get(field) ?? [];
  return more.length === 0 ? values : values.flatMap((bytes) => allAt(messageIn(bytes), ...more));
}

const listAt = (message: Message, ...path: readonly number[]): readonly Message[] =>
  allAt(message, ...path).map(messageIn);

/** The agent that the DaemonSet `namespace/name` in a snapshot of etcd is, without its declared ports. */
export function agentIn(fullName: string, daemonSet: Message): FoundAgent | undefined {
  const [pod] = listAt(daemonSet, ...DAEMON_SET.podSpec);
  if (pod === undefined) return undefined;
  const spec = {
    hostNetwork: pod.has(POD.hostNetwork),
    initContainers: listAt(pod, POD.initContainers).map(containerIn),
    containers: listAt(pod, POD.containers).map(containerIn),
    volumes: listAt(pod, POD.volumes).map((volume) => ({
      name: textAt(volume, VOLUME.name),
      hostPath: { path: textAt(volume, ...VOLUME.hostPath) },
    })),
  };
  const agent = agentOf({ kind: 'DaemonSet', metadata: { name: fullName }, spec: { template: { spec } }, status: {} });
  return agent && { ...agent, workload: fullName.replace('/', '/DaemonSet/') };
}

function containerIn(container: Message): ContainerJson {
  return {
    name: textAt(container, CONTAINER.name),
    image: textAt(container, CONTAINER.image),
    command: allAt(container, CONTAINER.command).map(String),
    args: allAt(container, CONTAINER.args).map(String),
    env: listAt(container, CONTAINER.env).map((variable) => ({
      name: textAt(variable, VARIABLE.name),
      value: textAt(variable, VARIABLE.value),
    })),
    volumeMounts: listAt(container, CONTAINER.mounts).map((mount) => ({
      name: textAt(mount, MOUNT.name),
      readOnly: mount.has(MOUNT.readOnly),
    })),
    readinessProbe: { exec: { command: allAt(container, ...CONTAINER.probeCommand).map(String) } },
  };
}
