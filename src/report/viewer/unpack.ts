import { inflateGzip } from "./inflate.ts";

/** Newer browsers decode base64 straight into bytes. */
function decodeBase64(text: string): Uint8Array<ArrayBuffer> {
  const native = Uint8Array as { fromBase64?: (text: string) => Uint8Array<ArrayBuffer> };
  if (native.fromBase64 !== undefined) return native.fromBase64(text);
  const letters = atob(text);
  const bytes = new Uint8Array(letters.length);
  for (let index = 0; index < letters.length; index++) bytes[index] = letters.charCodeAt(index);
  return bytes;
}

/** The bytes that an element of the page holds, gzip in base64. */
export async function unpacked(id: string): Promise<Uint8Array> {
  const element = document.getElementById(id);
  const bytes = decodeBase64(element?.textContent.trim() ?? "");
  // Frees ten million characters that are no longer needed.
  element?.replaceChildren();
  if (typeof DecompressionStream === "undefined") return inflateGzip(bytes);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
