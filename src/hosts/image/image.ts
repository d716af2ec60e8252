// A container image as the root of a node. This entry runs PostgreSQL as `docker run` would:
//
//   - { name: db, image: "postgres:17", env: { POSTGRES_PASSWORD: secret } }
//
// An image is a *configuration*, whose hash is its *id*, and a list of *layers*, each a tar archive of changed files. A layer removes a
// file with a *whiteout*. The layers are merged once into a folder of the cache, which all nodes and runs share and none changes.
//
//   tools.ts fetches a name → manifest.ts finds the layers → layer.ts reads each → tree.ts merges them → store.ts keeps the result
//
// `hosts/command/image-view.ts` then makes a node's root from it, and `native/command/layers.c` copies what the node changes.
import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { isImagePath, splitImagePath } from "../../lab/scenario/image-reference.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { assert } from "../../ports/errors.ts";
import { ImageError } from "./image-error.ts";
import { readManifest } from "./manifest.ts";
import { ImageStore, type Image } from "./store.ts";
import { findTool } from "./tools.ts";

export type { Image };

/** The images of this process by their references. `stamp` changes with the file behind a path. */
const loaded = new Map<string, { readonly stamp: string; readonly image: Image }>();

/**
 * Finds an image in the cache, or fetches and unpacks it. A name keeps its image for the life of this process.
 *
 * @param reference  A name, or the path of an archive or of an OCI layout, perhaps with `:TAG`.
 * @throws {ScenarioError} `IMAGE` if it cannot be had, or cannot run here.
 */
export async function loadImage(reference: string): Promise<Image> {
  try {
    const stamp = isImagePath(reference) ? stampPath(reference) : reference;
    const known = loaded.get(reference);
    if (known?.stamp === stamp && ImageStore.keep(known.image)) return known.image;
    const store = new ImageStore();
    const image = await (isImagePath(reference) ? loadPath(reference, stamp, store) : loadName(reference, store));
    loaded.set(reference, { stamp, image });
    return image;
  } catch (error) {
    const isOfSystem = error instanceof Error && "syscall" in error;
    if (!(error instanceof ImageError) && !isOfSystem) throw error;
    const message = isOfSystem ? `The image cannot be unpacked: ${error.message}.` : error.message;
    throw new ScenarioError({ code: "IMAGE", file: `image ${reference}`, message }, { cause: error });
  }
}

/** The result of an earlier {@link loadImage}, for code that runs within a simulation. */
export function findLoadedImage(reference: string): Image {
  const known = loaded.get(reference);
  assert(known !== undefined, "an image is loaded before the run");
  return known.image;
}

function stampPath(reference: string): string {
  const { path, tag } = splitImagePath(reference);
  if (!existsSync(path))
    throw new ImageError(`${path} was not found; expected an OCI layout, or an archive from docker save -o ${path}.`);
  const files = statSync(path).isDirectory() ? ["index.json", "manifest.json"].map((name) => join(path, name)) : [path];
  const versions = files.map((file) => {
    const status = statSync(file, { throwIfNoEntry: false });
    return [status?.ino, status?.size, status?.mtimeMs, status?.ctimeMs];
  });
  return JSON.stringify([resolve(path), tag, versions]);
}

async function loadPath(reference: string, stamp: string, store: ImageStore): Promise<Image> {
  const { path, tag } = splitImagePath(reference);
  if (statSync(path).isDirectory()) return store.add(readManifest(path, tag));
  return store.recall(stamp) ?? store.remember(stamp, await addArchive(path, tag, store));
}

async function loadName(name: string, store: ImageStore): Promise<Image> {
  const tool = findTool(name, () => store.recall(name) !== undefined);
  const known = store.recall(tool.key);
  if (known !== undefined) return known;
  const image = await store.withDraft((folder) => {
    const path = join(folder, "image");
    // A pull may take minutes.
    if (process.stderr.isTTY) process.stderr.write(`Fetching the image ${name} …\n`);
    tool.save(path);
    return statSync(path).isDirectory() ? store.add(readManifest(path)) : addArchive(path, undefined, store);
  });
  return store.remember(tool.key, image);
}

/** An archive is a layout in a tar file, which may be compressed like a layer. */
function addArchive(path: string, tag: string | undefined, store: ImageStore): Promise<Image> {
  return store.withDraft(async (folder) => {
    const { Tree } = await import("./tree.ts");
    const tree = new Tree(join(folder, "archive"), store.bytesMax);
    await tree.addLayer(path, { title: "The archive" });
    return store.add(readManifest(tree.root, tag));
  });
}
