// The prober of a workload with a `client`. Each of its connections is a session with its own copy of the user's module.
import type { ProberConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { TIMEOUT_MS, toMilliseconds } from "../fields.ts";
import { drawWrite, type Kind, type Request, type Turn } from "../kind.ts";
import { ClientError } from "../results.ts";
import { Prober, type ProbeConnection } from "./prober.ts";
import { Recorder } from "./recorder.ts";
import { Session } from "./session.ts";
import { findTeam, type ModuleClientConfig } from "./team.ts";
import { Waits } from "./waits.ts";

export function startModuleProber(env: NodeEnv, config: ModuleClientConfig, kind: Kind): void {
  new Prober(env, config, () => connect(env, config, kind)).start();
}

function connect(env: NodeEnv, config: ModuleClientConfig, kind: Kind): ProbeConnection<Request> {
  const { clock, observer, random, timers } = env;
  const { client, nodes, module, fields } = config;
  const { node } = config.probe as ProberConfig;
  const team = findTeam(env, config.firstClient ?? kind.name);
  const timeoutMs = toMilliseconds(fields.timeout, TIMEOUT_MS);
  const context = { nodes, client: client + 1 };
  const session = new Session(env, { kind, module, waits: new Waits(timers), timeoutMs, context });
  const recorder = new Recorder({ model: kind.name, clock, observer, session, team, isProber: true });
  const createTurn = (): Turn => ({ client, random, node, nowMs: clock.monotonic(), last: undefined });

  /** @returns the request, if it has succeeded. */
  const perform = async (request: Request | undefined): Promise<Request | undefined> => {
    try {
      if (request === undefined || team.isStopped || (await session.open(node)) !== undefined) return undefined;
      const { outcome } = await recorder.perform(request);
      if (outcome === "info") await session.close();
      return outcome === "ok" ? request : undefined;
    } catch (error) {
      // The workload's own clients report a module that cannot work.
      if (error instanceof ClientError) return undefined;
      throw error;
    }
  };
  return {
    write() {
      const { generator } = team;
      return perform(generator && (generator.probe?.write(createTurn()) ?? drawWrite(generator, createTurn())));
    },
    read: (write) => perform(team.generator?.probe?.read(write, createTurn())),
    close: () => session.close(),
  };
}
