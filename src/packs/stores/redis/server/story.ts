// Story lines of a failover: the suspicion of the Sentinels, their election, and the new roles of the servers.
import type { Narrator } from "../../../../lab/pack/pack.ts";
import type { StoryLog } from "../../../../lab/pack/story-log.ts";
import type { PointRecord } from "../../../../trace/record.ts";

const EVENTS: Readonly<Record<string, (server: string) => string>> = {
  "+sdown": (server) => `gets no answer from ${server}, and suspects it`,
  "+odown": (server) => `has a quorum of Sentinels that agree that ${server} is down`,
  "+elected-leader": (server) => `is elected to run the failover of ${server}`,
  "+switch-master": (server) => `now sends clients to ${server}`,
  "+tilt": () => "enters TILT mode after a clock jump, and starts no failover for 30 s",
  "-failover-abort-not-elected": () => "aborts the failover, because no majority elected it",
  "-failover-abort-no-good-slave": () => "aborts the failover, because no replica is eligible",
  "-failover-abort-slave-timeout": () => "aborts the failover, because the chosen replica does not answer",
};

export function createStory(log: StoryLog): Narrator {
  return {
    triggers: ["point:redis.sentinel", "point:redis.role", "point:redis.resync"],
    on(record) {
      if (record.kind !== "point") return;
      const text = describe(record);
      const isOfSentinel = record.name === "redis.sentinel";
      // The Sentinels repeat each other.
      if (text !== undefined && (!isOfSentinel || log.room(`${text} ${log.faults.length}`)))
        log.add(record, `${record.node} ${text}.`, { weight: isOfSentinel ? 2 : 0 });
    },
  };
}

function describe({ name, fields }: PointRecord): string | undefined {
  if (name === "redis.resync") return "discards its data in a full resync from its primary";
  if (name === "redis.role") return `becomes ${fields["role"] === "primary" ? "the primary" : "a replica"}`;
  return EVENTS[String(fields["event"])]?.(String(fields["server"]));
}
