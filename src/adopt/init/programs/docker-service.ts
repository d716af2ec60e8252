// The service of a project's Dockerfile, if no Compose file builds it.
import { join } from "node:path";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { locateDotEnv, type ShellContext } from "../commands/shell-context.ts";
import { readImage, type ContainerImage } from "../compose/dockerfile.ts";
import { describeContainer } from "../compose/lifecycle.ts";
import { listStartWords, type NodeService } from "../compose/node-service.ts";
import { readOwnService, type PlacedService } from "../compose/from-compose.ts";
import { findHealthRequest } from "../compose/health-check.ts";
import { createEnvironment, readLayer } from "../environment.ts";
import { isFile } from "../files.ts";
import { findFreeName, type FrontService, type NodeDraft } from "../stack-draft.ts";
import { createDefaultVariables, createMissingStores } from "../stores/connect.ts";
import { listStoreClients } from "./toolchains.ts";

interface DockerService {
  readonly parts: (NodeDraft | PlacedService)[];
  readonly front: FrontService | undefined;
  readonly gaps: string[];
}

/** What `docker run` would start from the Dockerfile at the top of a project. */
export interface OwnContainer extends NodeService {
  readonly service: Service;
  readonly image: ContainerImage;
}

/** @returns `undefined` if there is no Dockerfile, or only its base image knows its command. */
export function readOwnContainer(folder: string): OwnContainer | undefined {
  if (!isFile(join(folder, "Dockerfile"))) return undefined;
  const service: Service = {
    build: { context: folder },
    folder,
    variables: {},
    envFiles: [],
    missingEnvFiles: [],
    isActive: true,
  };
  const image = readImage(service);
  if (listStartWords(service, image).length === 0) return undefined;
  return { ...readOwnService({ service, exactVariables: {}, image, dotEnv: undefined }, folder), service, image };
}

/**
 * @param nodes  The stores of the Compose file.
 * @returns `undefined` unless the Dockerfile starts a program in another language than Node.js.
 */
export function draftDockerService(
  { process, port, service, image }: OwnContainer,
  place: ShellContext,
  nodes: readonly NodeDraft[],
): DockerService | undefined {
  const { folder } = place;
  if (process?.start === undefined) return undefined;

  // These stand for the variables that `docker run` would get, so they override those of the image.
  const given = [...process.layers, ...[locateDotEnv(place) ?? []].flat().map(readLayer)];
  const { variables } = createEnvironment(given);
  const stores = createMissingStores(nodes, listStoreClients(folder), variables);
  const layers = [...given, { exact: createDefaultVariables([...nodes, ...stores], variables), isGuess: true }];
  const name = findFreeName(["app", "service"], nodes);
  const health = findHealthRequest(service, image)?.path;
  const ready = health === undefined || port === undefined ? undefined : { request: `GET ${health}` };
  const after = nodes.filter(({ isSetUp }) => isSetUp).map((node) => node.name);
  return {
    parts: [
      ...stores,
      {
        ...process,
        layers,
        context: { ...process.context, variables },
        node: { name, after, ready, ...describeContainer(service, image) },
      },
    ],
    front: port === undefined ? undefined : { name, port, health },
    gaps: [],
  };
}
