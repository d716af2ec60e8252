// What the first screen of each saved finding in `shown` must have.
import type { FirstScreen } from "../explain/first-screen.ts";

export const FIRST_SCREENS: Readonly<Record<string, FirstScreen>> = {
  "counted-twice": {
    faults: ["kill"],
    operations: ["n3 read #"],
    messages: ["n3 delivered", "n3 delivered"],
    says: ["n3 is killed", "right after n2's POST /pass to n3", "n2 sends the same POST /pass to n3 again"],
  },
  "early-ack": {
    faults: ["crash", "partition"],
    operations: ["n1 add # ✓", "n1 read: has #", "n2 read: lacks #", "n3 read: lacks #"],
    messages: ["n2 delivered", "n3 delivered"],
    says: ["none of them has synced since the write arrived"],
  },
  "stale-backup": {
    faults: ["partition"],
    operations: ["kv1 write # ✓", "kv1 write #, no ack", "kv1 read #", "kv2 read #, not #"],
    messages: ["kv2 dropped", "kv2 delivered"],
    says: [/kv2 receives .*primary: "kv2".* from views, and sets \S*primary to kv2/],
  },
  "unsynced-decision": {
    faults: ["crash"],
    operations: ["coordinator transfer #, no ack", "coordinator read: adds up to #"],
    messages: ["shard1 delivered", "shard2 unsent", "shard2 delivered"],
    says: ['"commit" to shard1 but not to shard2', /loses \d+ unsynced bytes of log\.jsonl/, '"abort" to shard2'],
  },
  "wall-clock-lease": {
    faults: ["partition", "skew"],
    operations: ["n1 write # ✓", "n3 write # ✓", "n1 read #, not #"],
    messages: ["n3 delivered", "n1 dropped", "n2 delivered"],
    says: [/n3 receives .*"vote".* from n2, and sets leading\.ballot/, "leaseClock() < leading.leaseEnd is true"],
  },
  "zombie-delete": {
    faults: ["partition"],
    operations: ["n1 remove # ✓", "n1 read: has #", "n2 read: has #", "n3 read: has #"],
    messages: ["n2 dropped", "n3 dropped"],
  },
  "lagging-successor": {
    faults: ["partition"],
    operations: ["n2 write # ✓", "n2 write # ✓", "n3 read #, not #"],
    messages: ["n1 delivered", "n3 delivered"],
    says: ["n1 receives it, but n3 receives it only at", "n3 seems to take over from n2"],
  },
  "partial-write": {
    faults: ["loss"],
    operations: ["n1 write # ✓", "n3 write #, no ack", "n1 read #", "n1 read #, not #"],
    messages: ["n1 delivered", "n2 dropped"],
  },
};
