// The window of a survey begins after the set-up, such as migrations. At another seed the set-up can take longer, and no fault may hit it then either.
import { JOIN_WAIT, Successes } from "../model/clusters.ts";
import type { SimWorld } from "../sim/world.ts";
import type { Survey } from "./survey.ts";
import type { Steering } from "../lab/run/extension.ts";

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
  if (cluster?.role !== "under-test" || cluster.operations !== "history") return () => true;
  const awaited = cluster.doAllServe === true ? cluster.peers : [];
  const successes = new Successes();
  trace.listen(successes);
  return () => {
    const { firstAt, nodes } = successes;
    return firstAt !== undefined && (kernel.now >= firstAt + JOIN_WAIT || awaited.every((node) => nodes.has(node)));
  };
}
