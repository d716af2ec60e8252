// Finds the parameters in a path where the framework does not show its pattern, as the slug in `PUT /articles/first-post`.
import { unescape } from "node:querystring";
import type { Exchange } from "./events.ts";

/** A text in JSON whose key says that it identifies something. */
const IDENTIFIER = /"(_?id|\w+_id|\w+I[dD]|uuid|slug|handle|user_?[nN]ame|email|sku)"\s*:\s*"([^"\\]{1,200})"/g;

/** The identifiers that the requests of one process have shown so far. */
export class PathParameters {
  readonly #identifiers = new Set<string>();
  /** The beginnings of paths that ended in a fixed word. They stay so, even if a user has that name later. */
  readonly #fixed = new Set<string>();

  /** Call it for each request in turn. @returns its path, with `*` for each identifier. */
  findPattern({ url, body = "", answer }: Exchange): string {
    const [first = "", ...rest] = (URL.canParse(url) ? new URL(url).pathname : url).split("/").slice(1);
    let pattern = `/${first}`;
    for (const segment of rest) {
      // The first word after a prefix such as /api/v1 names a resource.
      const isResource = /\/(api|v\d+)$/.test(pattern);
      const isFixed =
        isResource || this.#fixed.has(`${pattern}/${segment}`) || !this.#identifiers.has(unescape(segment));
      pattern += isFixed ? `/${segment}` : "/*";
      if (isFixed) this.#fixed.add(pattern);
    }
    for (const [, , value = ""] of `${body} ${answer}`.matchAll(IDENTIFIER)) this.#identifiers.add(value);
    return pattern;
  }
}
