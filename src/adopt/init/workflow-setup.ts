// The steps that give a machine of GitHub the runtimes and the servers of a stack.
import { join, resolve } from "node:path";
import { NODE_MAJOR_MIN } from "../../ports/node-version.ts";
import { findProduct } from "./compose/own-image.ts";
import { formatPath, isFile, listAncestors, readCode, readPackage } from "./files.ts";
import type { RepositoryPlace } from "./repository-place.ts";
import type { NodeDraft } from "./stack-draft.ts";
import type { WorkflowStep } from "./workflow-template.ts";

export interface WorkflowSetup {
  /** From the checkout on, up to the project's own install. */
  readonly steps: readonly WorkflowStep[];
  readonly gaps: readonly string[];
}

const VERSION_FILES = [".nvmrc", ".node-version"];

/** By the name of an image: the action that installs its runtime, and the input for the version. */
const RUNTIMES = {
  python: ["actions/setup-python@v7", "python-version"],
  golang: ["actions/setup-go@v7", "go-version"],
  ruby: ["ruby/setup-ruby@v1", "ruby-version"],
} as const;

/**
 * GitHub's machines have PostgreSQL. They have MySQL too, but AppArmor confines that one, and may keep it from the simulator's library.
 * Ubuntu has no MongoDB. `versions` are the major ones that can be simulated, the default first.
 */
const FROM_CONDA = {
  mysql: { name: "mysql-server", versions: ["8", "9"] },
  mongodb: { name: "mongodb", versions: ["8", "7"] },
} as const;
const FROM_APT = {
  mariadb: "mariadb-server",
  "redis-server": "redis-server",
  "redis-sentinel": "redis-server",
} as const;

export function planWorkflowSetup(project: string, nodes: readonly NodeDraft[], place: RepositoryPlace): WorkflowSetup {
  const top = resolve(
    project,
    ...place.subfolder
      .split("/")
      .filter((part) => part !== "")
      .map(() => ".."),
  );
  const checkout: WorkflowStep = {
    uses: "actions/checkout@v7",
    note: "In a pull request, the commit before the checked-out merge is the base branch. A merge queue may have rebased many commits.",
    with: {
      "fetch-depth": "${{ github.event_name == 'merge_group' && 200 || 2 }}",
      ...(isFile(join(top, ".gitmodules")) && { submodules: "recursive" }),
    },
  };
  const { inputs, gaps } = chooseNodeVersion({ project: resolve(project), top }, nodes);
  const runtimes = Object.entries(RUNTIMES).flatMap(([product, [uses, input]]) => {
    const own = findImageVersion(
      nodes.filter(({ foreign }) => foreign !== undefined),
      product,
    );
    return own === undefined ? [] : { uses, with: { [input]: JSON.stringify(own) } };
  });
  return {
    steps: [checkout, { uses: "actions/setup-node@v7", with: inputs }, ...runtimes, ...listServerSteps(nodes)],
    gaps,
  };
}

/** The version in the tag of the first image of a runtime, such as 3.11 for `python:3.11-slim`. */
function findImageVersion(nodes: readonly NodeDraft[], product: string): string | undefined {
  const images = nodes.flatMap(({ images: own = [] }) => own).filter((image) => findProduct(image) === product);
  return images
    .map((image) => /:(\d+(?:\.\d+){0,2})(?=$|[-@])/.exec(image)?.[1])
    .find((version) => version !== undefined);
}

/** The image decides, because production runs that. Then come the files of version managers, and `engines`. */
function chooseNodeVersion(
  { project, top }: { readonly project: string; readonly top: string },
  nodes: readonly NodeDraft[],
): { inputs: Record<string, string>; gaps: string[] } {
  const usual = { inputs: { "node-version": `${NODE_MAJOR_MIN}` }, gaps: [] };
  const ofImage = findImageVersion(
    nodes.filter(({ foreign }) => foreign === undefined),
    "node",
  );
  const folders = listAncestors(project).filter((folder) => folder.length >= top.length);
  const file = folders.flatMap((folder) => VERSION_FILES.map((name) => join(folder, name))).find(isFile);
  const range = readPackage(project).engines?.["node"];
  // A range that only has a lower bound allows the usual version.
  const isOpen = /^>=?\s*[\d.x]+$/.test(range ?? "") && Number(/\d+/.exec(range ?? "")?.[0]) < NODE_MAJOR_MIN;
  const ofEngines = isOpen
    ? undefined
    : range
        ?.split("||")
        .at(-1)
        ?.match(/\d+(\.\d+){0,2}/)?.[0];
  const version = ofImage ?? (file === undefined ? ofEngines : readCode(file).trim().replace(/^v/, ""));
  if (version === undefined) return usual;
  const isFromEngines = ofImage === undefined && file === undefined;
  const wanted = isFromEngines ? (version.split(".")[0] as string) : version;
  if (Number.parseInt(wanted, 10) < NODE_MAJOR_MIN) {
    const gap = `The project uses Node.js ${version}, but Faultline needs ${NODE_MAJOR_MIN} or later, so the workflow takes ${NODE_MAJOR_MIN}.`;
    return { ...usual, gaps: [gap] };
  }
  // The paths of actions begin at the top of the repository.
  const inputs =
    ofImage === undefined && file !== undefined
      ? { "node-version-file": JSON.stringify(formatPath(top, file)) }
      : { "node-version": JSON.stringify(wanted) };
  return { inputs, gaps: [] };
}

function listServerSteps(nodes: readonly NodeDraft[]): WorkflowStep[] {
  const find = (name: string): NodeDraft | undefined => nodes.find(({ program }) => program === name);
  const packages = new Set(Object.entries(FROM_APT).flatMap(([program, name]) => (find(program) ? name : [])));
  const fromConda = Object.entries(FROM_CONDA).flatMap(([program, { name, versions }]) => {
    const node = find(program);
    if (node === undefined) return [];
    const version = versions.find((major) => major === node.version) ?? versions[0];
    const prefix = `$RUNNER_TEMP/${program}`;
    return `micromamba create -y -p "${prefix}" -c conda-forge ${name}=${version} && echo "FAULTLINE_${program.toUpperCase()}=${prefix}/bin" >> "$GITHUB_ENV"`;
  });
  return [
    ...(packages.size === 0 ? [] : [`sudo apt-get update && sudo apt-get install -y ${[...packages].join(" ")}`]),
    ...(fromConda.length === 0 ? [] : [{ uses: "mamba-org/setup-micromamba@v3", with: {} }, ...fromConda]),
  ];
}
