// Reads a layer as a stream: plain, in gzip or in zstd. Memory does not grow with its size.
import { createHash } from "node:crypto";
import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { pipeline } from "node:stream/promises";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { Parser, type EntryData, type ParseEvent } from "tar/core/raw";
import { ImageError } from "./image-error.ts";

const CHUNK_BYTES = 256 * 1_024;
const GZIP = /^1f8b/;
/** A frame, or one of the skippable frames of RFC 8878, §3.1.2. */
const ZSTD = /^(?:28b52ffd|5.2a4d18)/;
const OTHER_FORMATS = { bzip2: /^425a68/, xz: /^fd377a58/, zip: /^504b0304/ };

export interface LayerOptions {
  /** The subject of messages, such as "Layer 2". */
  readonly title: string;
  /** The digest that its uncompressed content must have. */
  readonly digest?: string;
}

/** Receives the entries of a layer in their order, each with the parts of its content. */
export interface LayerReader {
  begin(entry: EntryData): void;
  write(bytes: Uint8Array): void;
  end(): void;
}

/** @throws {ImageError} if the file is no tar archive, or is damaged. */
export async function readLayer(file: string, options: LayerOptions, reader: LayerReader): Promise<void> {
  const { title, digest } = options;
  const refuse = (reason: string): ImageError =>
    new ImageError(`${title} is damaged: ${reason}. Save or copy the image again.`);
  const hash = digest === undefined ? undefined : createHash("sha256");
  let last: { readonly path: string; remain: number } | undefined;
  const refuseArchive = (reason: string): ImageError =>
    last === undefined ? new ImageError(`${title} is no tar archive.`) : refuse(reason);
  const parser = new Parser({
    // The other warnings concern an empty archive and the padding at its end, both of which tools for images allow.
    onwarn(code, message) {
      if (code !== "TAR_BAD_ARCHIVE") throw refuseArchive(message);
    },
  });
  const handle = (event: ParseEvent): void => {
    if (event.type === "entry") {
      const { path, type, size, ignore } = event.entry;
      if (ignore)
        throw new ImageError(`${title} has the entry ${path} of the type ${type}, which Faultline cannot unpack.`);
      last = { path, remain: size };
      reader.begin(event.entry);
    } else if (event.type === "body") {
      if (last !== undefined) last.remain -= event.data.length;
      reader.write(event.data);
    } else if (event.type === "entryEnd") reader.end();
  };
  try {
    await decompress(file, title, (bytes) => {
      hash?.update(bytes);
      parser.push(bytes);
      for (let event = parser.next(); event !== undefined; event = parser.next()) handle(event);
    });
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    if (code.startsWith("TAR_")) throw refuseArchive(message);
    throw /^Z(?:STD)?_/.test(code) ? refuse(message) : error;
  }
  if (last !== undefined && last.remain > 0) throw refuse(`it ends within ${last.path}`);
  // A layer may end without the padding of its last file.
  reader.end();
  if (hash !== undefined && `sha256:${hash.digest("hex")}` !== digest) throw refuse("its content has another digest");
}

async function decompress(file: string, title: string, onBytes: (bytes: Buffer) => void): Promise<void> {
  const magic = readMagic(file);
  const other = Object.entries(OTHER_FORMATS).find(([, pattern]) => pattern.test(magic))?.[0];
  if (other !== undefined) throw new ImageError(`${title} is in ${other}; expected plain tar, gzip or zstd.`);
  const source = createReadStream(file, { highWaterMark: CHUNK_BYTES });
  const createDecoder = GZIP.test(magic) ? createGunzip : ZSTD.test(magic) ? createZstdDecompress : undefined;
  const decoder = createDecoder?.({ chunkSize: CHUNK_BYTES });
  // An error of either stream also ends the loop, which reports it.
  const piped = decoder && pipeline(source, decoder).catch(() => undefined);
  for await (const chunk of decoder ?? source) onBytes(chunk as Buffer);
  await piped;
}

function readMagic(file: string): string {
  const head = Buffer.alloc(4);
  const fd = openSync(file, "r");
  try {
    readSync(fd, head);
  } finally {
    closeSync(fd);
  }
  return head.toString("hex");
}
