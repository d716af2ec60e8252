// The health check of a service, as the `ready` of its node.
import { posix } from "node:path";
import { findInstalled } from "../../../hosts/command/installed.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { isTrue } from "../../../lab/scenario/compose/service.ts";
import { readHealthTest } from "../../../lab/scenario/ready-schema.ts";
import { splitCommands } from "../../../text/shell-words.ts";
import type { ContainerImage } from "./dockerfile.ts";
import { maskArguments } from "./variables.ts";

const LOCAL_URL = /(https?:\/\/)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::([^\s/'"]*))?(\/[\w./-]*)?/;

/** The words of the test, with the kind that Docker puts first; empty if there is none. */
function readTest({ healthcheck = {} }: Service, image: ContainerImage): readonly string[] {
  const { test = image.healthTest ?? [], disable } = healthcheck;
  if (isTrue(disable)) return [];
  return typeof test === "string" ? ["CMD-SHELL", test] : test;
}

/** The request of a test such as `curl -f http://localhost:8000/health`. The image's own HTTP client may not be on this machine. */
export function findHealthRequest(
  service: Service,
  image: ContainerImage,
): { readonly path: string; readonly port: number | undefined } | undefined {
  const text = readTest(service, image).join(" ");
  const [address, scheme, port, path] = LOCAL_URL.exec(text) ?? [];
  const isHttp = scheme !== undefined || path !== undefined || /\b(curl|wget)\b/.test(text);
  return address === undefined || !isHttp ? undefined : { path: path ?? "/", port: Number(port) || undefined };
}

/** Any other test, if it begins with a program that this machine has. */
export function findHealthCommand(service: Service, image: ContainerImage): string[] | undefined {
  const [kind = "", ...words] = readTest(service, image);
  const [program = ""] = kind === "CMD-SHELL" ? (splitCommands(words.join(" "))[0] ?? []) : words;
  const isOfSystem = !program.includes("/") || /^\/(usr\/)?bin\//.test(program);
  if (!isOfSystem || findInstalled(posix.basename(program)) === undefined) return undefined;
  return readHealthTest([kind, ...maskArguments(words)]);
}

export function hasHealthTest(service: Service, image: ContainerImage): boolean {
  return readTest(service, image).length > 1;
}
