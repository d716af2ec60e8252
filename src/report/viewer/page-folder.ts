// Commands name folders of reports by where they are now. A page may have been moved, or downloaded from CI, since it was written.
import { shellWord } from "../../results/replay-line.ts";

/**
 * @param href  The address of a folder, from the page.
 * @returns Its path on this machine; `undefined` if a server has sent the page.
 */
export function locateFolder(href: string): string | undefined {
  const { protocol, host, pathname } = new URL(href, location.href);
  if (protocol !== "file:") return undefined;
  // `decodeURIComponent` would throw for a stray percent sign, which a browser leaves as it is.
  const path = pathname.replace(/(?:%[\da-f]{2})+/gi, decodeBytes).replace(/(?<=.)\/$/, "");
  // A share or a drive of Windows.
  return host === "" ? path.replace(/^\/(?=[a-z]:)/i, "") : `//${host}${path}`;
}

function decodeBytes(escapes: string): string {
  return new TextDecoder().decode(Uint8Array.from(escapes.split("%").slice(1), (hex) => Number.parseInt(hex, 16)));
}

/** Updates the words of commands that have the address of their folder in `data-folder`. */
export function locateFolders(): void {
  for (const word of document.querySelectorAll<HTMLElement>("[data-folder]")) {
    const path = locateFolder(word.dataset["folder"] ?? ".");
    if (path !== undefined) word.textContent = shellWord(path);
  }
}
