import { packagedPages } from "../../scripts/build-docs.mjs";
import { buildCatalog } from "../../src/catalog/catalog.ts";
import { nameSystemCall } from "../../src/hosts/process/system-calls.ts";
import { PACKS } from "../../src/packs/list.ts";

/** The pages that a build writes into dist/reference, by path. */
export const PACKAGED_PAGES = packagedPages({ known: buildCatalog(PACKS).names, nameSystemCall });
