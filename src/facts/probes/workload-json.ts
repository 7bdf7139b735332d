/** The fields of a Deployment or DaemonSet that kubewright reads. */
export interface WorkloadJson {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Record<string, string>;
    readonly annotations?: Record<string, string>;
    readonly generation?: number;
    readonly ownerReferences?: readonly { readonly apiVersion: string }[];
  };
  readonly spec: {
    readonly replicas?: number;
    readonly template?: { readonly spec?: PodSpecJson };
  };
  readonly status: {
    readonly observedGeneration?: number;
    readonly readyReplicas?: number;
    readonly updatedReplicas?: number;
    readonly replicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly numberReady?: number;
    readonly updatedNumberScheduled?: number;
  };
}

export interface PodSpecJson {
  readonly hostNetwork?: boolean;
  readonly initContainers?: readonly ContainerJson[];
  readonly containers?: readonly ContainerJson[];
  readonly volumes?: readonly { readonly name: string; readonly hostPath?: { readonly path: string } }[];
}

export interface ContainerJson {
  readonly name?: string;
  readonly image?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly ports?: readonly { readonly containerPort: number; readonly protocol?: string }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly readOnly?: boolean }[];
  readonly readinessProbe?: { readonly exec?: { readonly command?: readonly string[] } };
}
