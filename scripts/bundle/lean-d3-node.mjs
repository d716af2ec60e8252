// Reduces d3-node to the part that draws the overview: it creates SVG elements, and serializes them. As installed, it loads
// 850 files with all of d3 and a whole browser, which takes longer than a small run. A test compares the pictures of both.

/** The interfaces that stay in jsdom's window: those of an SVG in an empty page, and those that the window creates for itself. */
const INTERFACES = new Set(
  `utils EventTarget Event EventInit AddEventListenerOptions EventListener EventListenerOptions PageTransitionEvent
  PageTransitionEventInit Node NodeList Element Attr NamedNodeMap CharacterData Text HTMLCollection DOMStringMap
  Document DOMImplementation HTMLElement HTMLHtmlElement HTMLHeadElement HTMLBodyElement
  SVGElement SVGGraphicsElement SVGSVGElement SVGTitleElement XMLSerializer
  Location History Navigator PluginArray MimeTypeArray Performance Screen Storage Selection BarProp External
  CustomElementRegistry`.split(/\s+/),
);
/** Any other interface is an empty class, because the window reads the prototypes of some. */
const formatEmptyInterface = (name) =>
  `exports.install = (window) => { window.${name} = class {}; }; exports.is = exports.isImpl = () => false;`;
const NOTHING = "module.exports = {};";

/** Packages for drawing on a canvas, CSS, selectors, parsing XML, other encodings than UTF-8, and parts of URLs. */
const UNUSED = /^(canvas|cssom|nwsapi|saxes|iconv-lite|tr46|lodash)(\/|$)/;
const NOTHING_ID = "\0nothing.js";

/** Replacements, by the package or the file below node_modules. */
const SHIMS = {
  d3: 'export { select } from "d3-selection";',
  // The window creates one object of each of these classes, and the overview uses none.
  "tough-cookie": "exports.CookieJar = class {};",
  cssstyle: "exports.CSSStyleDeclaration = class {};",
  "w3c-hr-time": "exports.Performance = class { now() { return 0; } };",
  "jsdom/lib/jsdom/browser/resources/resource-loader.js": "module.exports = class {};",
  // These two add style sheets and XPath to the window.
  "jsdom/lib/jsdom/level2/style.js": "exports.addToCore = () => {};",
  "jsdom/lib/jsdom/level3/xpath.js": "module.exports = () => {};",
  "jsdom/lib/jsdom/living/websockets/WebSocket-impl.js": NOTHING,
  "jsdom/lib/jsdom/browser/default-stylesheet.js": NOTHING,
};

export const leanD3Node = {
  name: "lean-d3-node",
  resolveId: {
    filter: { id: [UNUSED, /^punycode$/] },
    handler(name, importer) {
      if (!importer.includes("node_modules")) return null;
      // Node's own punycode prints a warning, and the package of that name does not.
      return name === "punycode" ? this.resolve("punycode/", importer) : NOTHING_ID;
    },
  },
  load: {
    filter: { id: /node_modules|^\0nothing/ },
    handler(id) {
      if (id === NOTHING_ID) return NOTHING;
      const path = id.replaceAll("\\", "/").replace(/^.*\/node_modules\//, "");
      const name = /^jsdom\/lib\/jsdom\/living\/generated\/(\w+)\.js$/.exec(path)?.[1];
      if (name !== undefined) return INTERFACES.has(name) ? null : formatEmptyInterface(name);
      return SHIMS[path] ?? SHIMS[path.split("/")[0]] ?? null;
    },
  },
};
