export interface Line {
  readonly node: string;
  readonly time: number;
  readonly text: string;
}

export function findTruth(
  lines: readonly Line[],
  end: number,
): Record<"downtime" | "readDowntime" | "failover" | "overlap", number>;
