// The window of a survey begins after the set-up, such as migrations. At another seed the set-up can take longer, and no fault may hit it then either.
import type { SimWorld } from "../sim/world.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import { readFacts } from "../lab/checkers/history/recorded-operations.ts";
import type { Survey } from "./survey.ts";
import type { Steering } from "../lab/run/extension.ts";

/** The longest wait for the other members, after the first one has served a client. */
const JOIN_WAIT: Micros = 10_000_000;

/** Notes where the operations of clients have succeeded. */
export class Successes {
  readonly triggers = ["invoke", "complete:ok"];
  readonly nodes = new Set<string>();
  firstAt: Micros | undefined;
  /** The node of each client's latest operation. */
  readonly #asked = new Map<string, string | undefined>();

  on(record: TraceRecord): void {
    if (record.kind === "invoke") this.#asked.set(record.node, readFacts(record).node);
    if (record.kind !== "complete") return;
    this.firstAt ??= record.time;
    const node = this.#asked.get(record.node) ?? readFacts(record).node;
    if (node !== undefined) this.nodes.add(node);
  }
}

/** @returns a function that is true once the cluster has formed, and every job has exited that in the survey had ended before the window. */
export function watchSetUp(
  { cluster: world, isFounded }: Steering,
  survey: Pick<Survey, "nodes" | "cluster">,
): () => boolean {
  // A plan may have changed the nodes since the survey.
  const jobs = survey.nodes.filter(({ id, isSetUp }) => isSetUp === true && world.nodes.some((one) => one.id === id));
  const hasFormed = watchForming(world, survey);
  return () =>
    isFounded() && hasFormed() && jobs.every(({ id }) => world.board.get(id, "process")?.fields["code"] === 0);
}

/** The founder of a cluster may serve clients while the others are still joining. */
function watchForming({ trace, kernel }: SimWorld, { cluster }: Pick<Survey, "cluster">): () => boolean {
  if (cluster?.standing !== "subject" || cluster.operations !== "history") return () => true;
  const awaited = cluster.doAllServe === true ? cluster.peers : [];
  const successes = new Successes();
  trace.listen(successes);
  return () => {
    const { firstAt, nodes } = successes;
    return firstAt !== undefined && (kernel.now >= firstAt + JOIN_WAIT || awaited.every((node) => nodes.has(node)));
  };
}
