// The folds that rules about replicated databases share, in the order in which they must see a record.
import { defineView } from "../../../../lab/checkers/views/views.ts";
import type { Ticks } from "../../../../lab/checkers/views/deadlines.ts";
import { clusterOf } from "../rule.ts";
import { ClaimView } from "./claim-view.ts";
import { CommitView } from "./commit-view.ts";
import { ConfigView } from "./config-view.ts";
import { ContactView } from "./contact-view.ts";
import { GroupView } from "./group-view.ts";
import { LEADER_MESSAGE, PING_SENT } from "./layouts.ts";
import { LeaseView } from "./lease-view.ts";
import { LogView } from "./log-view.ts";
import { MarkerView } from "./marker-view.ts";
import { ReplicationView } from "./replication-view.ts";
import { RequestView } from "./request-view.ts";
import { StoreView } from "./store-view.ts";
import { WorldView } from "./world-view.ts";

export const WORLD = defineView((views) => new WorldView(clusterOf(views), views.timetable()));
export const CLAIMS = defineView((views) => new ClaimView(clusterOf(views)));
export const LEASES = defineView((views) => new LeaseView(clusterOf(views), views.of(WORLD), views.run));
export const LOGS = defineView((views) => new LogView(clusterOf(views)));
export const COMMITS = defineView((views) => new CommitView(clusterOf(views), views.of(CLAIMS), views.of(LOGS)));
export const CONTACTS = defineView((views) => new ContactView(clusterOf(views)));
export const CONFIGS = defineView((views) => new ConfigView(clusterOf(views)));
export const GROUP = defineView((views) => new GroupView(clusterOf(views), views.of(CONFIGS)));
export const STORE = defineView((views) => new StoreView(clusterOf(views)));
export const REQUESTS = defineView(() => new RequestView());
export const MARKERS = defineView((views) => new MarkerView(clusterOf(views)));
export const REPLICATION = defineView((views) => new ReplicationView(clusterOf(views)));

/** Accepted writes, and messages that go on in any cluster that is alive, so that no deadline waits long. */
export const CLUSTER_TICKS: Ticks = {
  triggers: ["sent:detector.ping", "sent:raft.heartbeat", "sent:raft.pre-vote", "point:store.accept", "point:lock.*"],
  layouts: [PING_SENT, LEADER_MESSAGE],
};
