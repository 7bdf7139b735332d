import type { BuiltInAddon } from '../part.ts';
import { dnsCache } from './dns-cache/dns-cache.ts';
import { metricsServer } from './metrics-server/metrics-server.ts';
import { policies } from './policies/policies.ts';

/** Every add-on that a cluster file can switch on, in the order of their steps. */
export const builtInAddons: readonly BuiltInAddon[] = [metricsServer, policies, dnsCache];
