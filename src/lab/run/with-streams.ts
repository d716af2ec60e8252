import type { VersionedProgram } from "../../sim/process/node-world.ts";
import type { NodeEnv, Program } from "../../ports/node.ts";
import type { StandardStreams } from "../../ports/streams.ts";

/** The same program, also after an upgrade, with new streams for each of its processes. */
export function withStreams<Config>(
  program: Program<Config>,
  create: (env: NodeEnv) => StandardStreams,
): Program<Config> {
  const versioned = program as Partial<VersionedProgram>;
  const withVersion = versioned.withVersion?.bind(program);
  return {
    ...program,
    start: (env, config) => program.start({ ...env, streams: create(env) }, config),
    ...(withVersion && {
      withVersion: (...version: Parameters<typeof withVersion>) => withStreams(withVersion(...version), create),
    }),
  };
}
