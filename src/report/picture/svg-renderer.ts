import { createRequire } from "node:module";

type Library = typeof import("d3-node");

/** An element of a picture; every call of `append` makes a child and returns it. */
export interface SvgElement {
  append(name: string): SvgElement;
  attr(name: string, value: string | number): SvgElement;
  text(value: string): SvgElement;
}

export interface SvgPicture {
  readonly root: SvgElement;
  /** The picture as a well-formed XML document. */
  serialize(): string;
}

/** Creates pictures. The only implementation uses d3-node, which is slow to load, so no other module imports it. */
export interface SvgRenderer {
  create(width: number, height: number): SvgPicture;
}

/**
 * Loads the renderer. The build has its own copy of d3-node, without the parts of a browser that no picture needs: a new kind of
 * element may need its interface in scripts/bundle/lean-d3-node.mjs.
 */
export async function loadSvgRenderer(
  load = (): Library | Promise<Library> => createRequire(import.meta.url)("./d3-node-library.cjs") as Library,
): Promise<SvgRenderer> {
  const { D3Node } = await load();
  return {
    create(width, height) {
      const d3n = new D3Node();
      const root = d3n.createSVG(width, height, { viewBox: `0 0 ${width} ${height}` });
      // svgString() leaves "<" raw in attributes; only the serializer gives XML that parsers accept.
      return { root, serialize: () => new d3n.window.XMLSerializer().serializeToString(root.node()) };
    },
  };
}
