import type { LoadContext } from "../../lab/pack/program.ts";
import { onRealMachine } from "../../sim/real-processes.ts";
import { assert } from "../../ports/errors.ts";
import type { NodeEnv, NodeId, Program } from "../../ports/node.ts";
import { DISK_MARK, createDiskMark } from "../node-disk.ts";
import { findInstallation } from "../installation.ts";
import { BOOT_US } from "../process/turns.ts";
import type { ServerKind, ServerFields } from "./server-kind.ts";
import { ServerProcess } from "./server-process.ts";
import { Template, type Captured, type Member, type TemplateInputs } from "./template.ts";
import { createSetupError } from "../setup-error.ts";

/** Each member is a real process with up to 250 MB, and two more stand behind it. */
const MEMBERS_MAX = 12;

let captureCount = 0;

/** Creates the program for one group. A run leases a template, whose folders outlive the processes of the members. */
export function createServerProgram<Config extends ServerFields>(
  kind: ServerKind<Config>,
  context: LoadContext,
): Program {
  const { nodes, epochMs, cpuLimitMs, onFile, findGroup } = context;
  const { software } = kind;
  const config = context.config as Config;
  if (nodes.length > MEMBERS_MAX)
    throw createSetupError(
      software,
      `The group has ${nodes.length} real servers; expected a count of at most ${MEMBERS_MAX}.`,
    );
  const installation = findInstallation(software, config.bin);
  const setup = kind.createSetup({
    config,
    nodes,
    onFile,
    findGroup,
    version: installation.version,
    base: installation.base,
  });
  const inputs: TemplateInputs = { installation, setup, nodes, epochMs, cpuLimitMs };
  // Errors of the settings appear before the run.
  Template.lease(inputs).release();
  const resumed = new Map<NodeId, Captured>();
  const processes = new Map<NodeId, { readonly process: ServerProcess; readonly env: NodeEnv }>();
  let template: Template | undefined;
  const lease = (): Template => {
    const resumedAtMs = Math.max(...[...resumed.values()].map(({ wallMs }) => wallMs));
    return Template.lease(resumed.size === 0 ? inputs : { ...inputs, resumed, epochMs: resumedAtMs });
  };
  return {
    name: software.program,
    ambient: "refuse",
    realTls: "outgoing",
    start(env) {
      const { id, machine, disk } = env;
      assert(machine !== undefined && disk.now !== undefined, `${software.title} runs on a simulated machine`);
      const { members, nowUs } = (template ??= onRealMachine(lease));
      const member = members.get(id) as Member;
      const isBooted = !processes.has(id);
      // A process whose start failed has received no call at its end.
      processes.get(id)?.process.onProcessEnd();
      const files = isBooted ? member.files : disk.now.size(DISK_MARK) === undefined ? member.wiped : undefined;
      if (files !== undefined) onRealMachine(() => member.root.restore(files));
      createDiskMark(disk.now, DISK_MARK, software.title);
      const forkServer = isBooted ? member.booted : onRealMachine(() => member.findCold());
      const startUs = isBooted ? nowUs : BOOT_US;
      const process = new ServerProcess({
        env,
        machine,
        software,
        setup,
        config,
        forkServer,
        files: member.root.files,
        isBooted,
        startUs,
        cpuLimitMs,
      });
      processes.set(id, { process, env });
      process.start();
      return process;
    },
    capture(id): Captured | undefined {
      const member = template?.members.get(id);
      const env = processes.get(id)?.env;
      if (member === undefined || env === undefined) return undefined;
      return {
        serial: ++captureCount,
        wallMs: Math.floor(env.clock.wall()),
        files: member.root.data.capture(),
        wiped: member.wiped,
      };
    },
    resumeFrom: (id, captured) => void resumed.set(id, captured as Captured),
    onRunEnd() {
      for (const { process } of processes.values()) process.onProcessEnd();
      processes.clear();
      template?.release();
      template = undefined;
    },
  };
}

export function describeServer({ software }: Pick<ServerKind<never>, "software">, { bin }: ServerFields): string {
  return `${software.title} ${findInstallation(software, bin).version}`;
}
