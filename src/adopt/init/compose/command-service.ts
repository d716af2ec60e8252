// A service of a Compose file that runs code of the project in another language than Node.js.
import { listCopies } from "./dockerfile.ts";
import { listCopiedPaths } from "../commands/shell-context.ts";
import { createEnvironment } from "../environment.ts";
import { isExampleEnv, isFolder } from "../files.ts";
import { ContainerFiles } from "../programs/container-files.ts";
import { withoutGoRun } from "../programs/find-program.ts";
import { readContainerCommand } from "../programs/steps.ts";
import { findVirtualEnvironment, listPythonInstall } from "../programs/toolchains.ts";
import { OPEN_PROGRAM } from "../stack-draft.ts";
import { findHealthRequest } from "./health-check.ts";
import { listLayers, listStartWords, type NodeService, type ServiceSource } from "./node-service.ts";

export function readCommandService(source: ServiceSource, project: string): NodeService {
  const { service, image } = source;
  const workdir = service.working_dir ?? image.workdir ?? "/";
  const copies = listCopies(service, image);
  const folder = image.context ?? listCopiedPaths(workdir, copies).find(isFolder);
  if (folder === undefined) return { gaps: ["left out, because it has no build and no mounted folder with its code."] };

  const files = new ContainerFiles(copies, { workdir, context: folder, project });
  const layers = listLayers(source);
  const { variables } = createEnvironment(layers);
  const context = { folder: files.findFolder(workdir), workdir, copies, variables, dotEnv: source.dotEnv };
  const words = listStartWords(service, image);
  const command = readContainerCommand(words.length > 0 ? words : [OPEN_PROGRAM], {
    ...context,
    texts: image.texts ?? {},
  });
  // The image of a monorepo is built from its top, and the manifest lies beside the code.
  const hasOwnManifest = listPythonInstall({ folder: context.folder, project }).length > 0;
  const code = { folder: hasOwnManifest ? context.folder : folder, project, buildCommands: image.buildCommands ?? [] };
  const isPython = listPythonInstall(code).length > 0 || /python/.test([image.base, ...words].join(" "));
  const environment = isPython ? findVirtualEnvironment({ folder: context.folder, project }) : undefined;
  const health = findHealthRequest(service, image);
  const ports = [
    ...(service.ports ?? []).map(({ target }) => target),
    ...(service.expose ?? []).map((port) => Number.parseInt(port, 10)),
    // A worker often has the image of its server, and a command of its own.
    ...(service.command === undefined || service.healthcheck?.test !== undefined ? [health?.port ?? 0] : []),
    ...(service.command === undefined ? image.ports : []),
  ];
  return {
    process: {
      actions: [],
      start: withoutGoRun({ ...command, files, context, code, environment, image }),
      defaults: [],
      layers,
      context,
      lacksEnvFile: service.missingEnvFiles.length > 0 || service.envFiles.some(isExampleEnv),
    },
    port: ports.find((port) => port === Number(variables["PORT"])) ?? ports.find((port) => port > 0),
    gaps: service.missingEnvFiles.map((path) => `the env_file ${path} does not exist.`),
  };
}
