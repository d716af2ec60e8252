import { configEntry } from "../../../../lab/checkers/views/fields.ts";
import type { Chapter, Narrator } from "../../../../lab/pack/pack.ts";
import type { StoryFault, StoryLog } from "../../../../lab/pack/story-log.ts";
import { groupByCluster } from "../../../../topology/clusters.ts";
import type { FaultRecord, Micros, TraceRecord } from "../../../../trace/record.ts";
import type { RunResult } from "../../../../results/result.ts";
import { LEADER_STORY_TRIGGERS, LeaderStory } from "./story.ts";

/** Narrates the leader changes of each cluster by itself: its terms, its followers and its clients are its own. */
export class ClusterStories implements Narrator {
  readonly triggers = LEADER_STORY_TRIGGERS;
  readonly #stories = new Map<string, LeaderStory>();
  /** The story of each member, and of each client by the first node that it calls. */
  readonly #byNode = new Map<unknown, LeaderStory>();
  /** Nodes without peers, such as a server that every cluster may need. */
  readonly #lone = new Set<string>();
  /** The story for nodes that belong to no cluster. */
  readonly #first: LeaderStory;

  constructor(log: StoryLog, nodes: RunResult["nodes"]) {
    for (const [name, members] of groupByCluster(nodes)) {
      const leaseMs = configEntry(members[0]?.config ?? null, "leaseMs");
      const story = new LeaderStory(log, typeof leaseMs === "number" ? leaseMs * 1_000 : undefined);
      this.#stories.set(name, story);
      for (const { id } of members) this.#byNode.set(id, story);
      if (members.length === 1) this.#lone.add(members[0]?.id ?? "");
    }
    if (this.#stories.size === 0) this.#stories.set("", new LeaderStory(log));
    this.#first = this.#stories.values().next().value as LeaderStory;
    for (const { id, role, config } of nodes) {
      const called = configEntry(config, "nodes");
      const story = role === "client" && Array.isArray(called) ? this.#byNode.get(called[0]) : undefined;
      if (story !== undefined) this.#byNode.set(id, story);
    }
  }

  on(record: TraceRecord): void {
    (this.#byNode.get(record.node) ?? this.#first).on(record);
  }

  begins(storyFault: StoryFault): string {
    return this.#tell(storyFault, (story, name) => story.begins(storyFault, name));
  }

  ends(storyFault: StoryFault, record: FaultRecord): string {
    return this.#tell(storyFault, (story) => story.ends(storyFault, record));
  }

  finish(endTime: Micros): Chapter {
    for (const story of this.#stories.values()) story.finish(endTime);
    return {};
  }

  /** Every story learns of the fault. Its line names the leaders of the clusters that it hits, or of all if it hits none. */
  #tell({ fault }: StoryFault, tell: (story: LeaderStory, name: string) => string): string {
    const hit = new Set(fault.groups.flat().flatMap((id) => (this.#lone.has(id) ? [] : (this.#byNode.get(id) ?? []))));
    const isAlone = [...this.#stories.values()].filter(({ hasRoles }) => hasRoles).length < 2;
    return [...this.#stories]
      .map(([name, story]) => {
        const text = tell(story, isAlone ? "" : name);
        return hit.size === 0 || hit.has(story) ? text : "";
      })
      .join("");
  }
}
