/** One real attempt of a machine to reach a port of another one. */
export interface PortTry {
  /** The node to which it connected. */
  readonly to: string;
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /**
   * `open`: it got an answer. `deaf`: kubewright had no listener there and nothing else answered,
   * so the result says nothing.
   */
  readonly outcome: 'open' | 'refused' | 'silent' | 'unreachable' | 'deaf';
}

/**
 * A packet of the largest size that the machine's own network allows.
 * It was sent to another machine with fragmentation off.
 */
export interface SizeTry {
  readonly to: string;
  readonly sizeBytes: number;
  readonly arrived: boolean;
}

export interface NetworkFacts {
  readonly ports: readonly PortTry[];
  readonly sizes: readonly SizeTry[];
}
