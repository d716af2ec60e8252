// The window of a survey begins after the set-up, such as migrations. At another seed the set-up can take longer, and no fault may hit it then either.
import type { SimWorld } from "../../sim/world.ts";
import type { Survey } from "./survey.ts";

/**
 * @returns a function that is true once every job has exited that in the survey had ended before the window. A cluster that is the
 * subject of a history must also have served a client, since its boot and its founding can take longer too.
 */
export function watchSetUp(
  { board, nodes, trace }: SimWorld,
  survey: Pick<Survey, "nodes" | "cluster">,
): () => boolean {
  // A plan may have changed the nodes since the survey.
  const jobs = survey.nodes.filter(({ id, isSetUp }) => isSetUp === true && nodes.some((node) => node.id === id));
  let awaitsSuccess = survey.cluster?.standing === "subject" && survey.cluster.operations === "history";
  if (awaitsSuccess) trace.listen({ triggers: ["complete:ok"], on: () => void (awaitsSuccess = false) });
  return () => !awaitsSuccess && jobs.every(({ id }) => board.get(id, "process")?.fields["code"] === 0);
}
