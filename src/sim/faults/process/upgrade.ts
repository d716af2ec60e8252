import { basename } from "node:path";
import { z } from "zod";
import type { Plain } from "../../../data/plain.ts";
import type { SimWorld } from "../../world.ts";
import { commandField, toVariables, toWord, variablesField } from "./command-fields.ts";
import type { NodeId } from "../targets.ts";

/** Fields of a kind after which a node returns as another version. */
export const upgradeFields = {
  run: z.string().min(1).optional().describe("File that the nodes run from then on, relative to the scenario file."),
  command: commandField.optional().describe("Command that the nodes run from then on, with the files that they have."),
  image: z
    .string()
    .min(1)
    .optional()
    .describe("Image that the nodes run from then on. The files that they have written stay."),
  env: variablesField.optional().describe("Environment variables that are added or replaced from then on."),
};

type WrittenVersion = z.output<z.ZodObject<typeof upgradeFields>>;

export function isUpgrade({ run, command, image, env }: WrittenVersion): boolean {
  return (run ?? command ?? image ?? env) !== undefined;
}

/** Makes the node's next process run the version that a fault names, if it names one. */
export function upgrade(cluster: SimWorld, id: NodeId, version: WrittenVersion): void {
  const { run, command, image, env } = version;
  if (isUpgrade(version))
    cluster.node(id).upgrade({ run, image, command: command?.map(toWord), env: toVariables(env) });
}

/** Drops the folder of `run` and of `image`, which depends on the working directory and must not reach the digest. */
export function withoutFolder(written: Plain): Plain {
  const fields = written as Readonly<Record<string, Plain>>;
  const shorten = ([key, value]: [string, Plain]): [string, Plain] =>
    (key === "run" || key === "image") && typeof value === "string" ? [key, basename(value)] : [key, value];
  return Object.fromEntries(Object.entries(fields).map(shorten));
}
