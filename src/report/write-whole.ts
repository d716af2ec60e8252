import { rename, rm, writeFile } from "node:fs/promises";

/** Characters of a stream that are collected for one write. */
const WRITE_LENGTH = 1 << 20;

/**
 * Writes a file that appears whole or not at all. Pieces of text are streamed, so the file may have any length.
 *
 * @param mode  The file's permissions, less those of the umask.
 */
export async function writeWhole(
  path: string,
  content: string | Uint8Array | Iterable<string>,
  mode = 0o666,
): Promise<void> {
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    await writeFile(
      temporary,
      typeof content === "string" || content instanceof Uint8Array ? content : batch(content),
      { mode },
    );
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

function* batch(pieces: Iterable<string>): Iterable<string> {
  let text = "";
  for (const piece of pieces) {
    text += piece;
    if (text.length < WRITE_LENGTH) continue;
    yield text;
    text = "";
  }
  yield text;
}
