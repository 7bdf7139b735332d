declare module 'postject' {
  interface Marks {
    readonly sentinelFuse: string;
    readonly machoSegmentName: string;
  }
  export function inject(executable: string, resource: string, data: Buffer, marks: Marks): Promise<void>;
}
