// A start script runs as it is written, so it calls tools that its image has and this machine may lack.
import { findInstalled } from "../../../hosts/command/installed.ts";
import { splitCommands } from "../../../text/shell-words.ts";
import { posix } from "node:path";
import { AS_USER } from "../commands/follow.ts";
import { ENVIRONMENT_RUNNER, INIT, type ContainerCommand } from "./steps.ts";

/** The first folder on the PATH of a node that has stand-ins. */
export const STAND_IN_FOLDER = "/opt/stand-ins";

const RUN_THE_REST = 'while [ "${1#-}" != "$1" ]; do shift; done\nexec "$@"\n';
/** Scripts wait for their stores with these, and would wait for ever without them. */
const PROBE = /^(nc|netcat|ncat|pg_isready|psql|mysqladmin|mysql|redis-cli|mongosh|curl|wget|dockerize)$/;

function listWords({ first, texts }: ContainerCommand): string[][] {
  return texts.length === 0 ? [] : [...texts.flatMap(splitCommands), first.words.slice(1)];
}

/** Scripts that only run their arguments, for the wrappers that a start script calls. By their paths on the node. */
export function createStandIns(command: ContainerCommand): Record<string, string> {
  const entries = listWords(command).flatMap((words) =>
    words.flatMap((word, i) => {
      const name = posix.basename(word);
      const skipsWord = AS_USER.test(name) || (ENVIRONMENT_RUNNER.test(name) && words[i + 1] === "run");
      if (word !== name || !(skipsWord || INIT.test(name))) return [];
      return [[`${STAND_IN_FOLDER}/${name}`, `#!/bin/sh\n${skipsWord ? "shift\n" : ""}${RUN_THE_REST}`] as const];
    }),
  );
  return Object.fromEntries(entries);
}

export function listMissingProbes(command: ContainerCommand): string[] {
  const named = listWords(command).flatMap(
    (words) => words.find((word) => !/^(if|while|until|!|do|then|exec|\w+=.*)$/.test(word)) ?? [],
  );
  return [...new Set(named)].filter((name) => PROBE.test(name) && findInstalled(name) === undefined);
}
