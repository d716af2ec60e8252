import type { Pack } from "../../lab/pack/pack.ts";
import { httpDecoder } from "./decoder.ts";

/** HTTP/1.1 between services. */
export const http: Pack = { name: "http", decoders: [httpDecoder] };
