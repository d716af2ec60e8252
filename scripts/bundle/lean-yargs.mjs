// Removes work that yargs does at every start for a help text that is rarely shown.

const CACHE_HELP = "yargs.getInternalMethods().getUsageInstance().cacheHelpMessage();";
const SHIMS = {
  // string-width compiles Unicode's tables of emoji when it loads. Our help has only characters of width 1.
  "\0lean-string-width.js": "export default (text) => [...text].length;",
  // node:assert takes milliseconds to load, for two comparisons.
  "\0lean-assert.js": `
    const check = (isTrue, message = "An assertion of yargs failed.") => { if (!isTrue) throw new Error(message); };
    export const strictEqual = (a, b, message) => check(Object.is(a, b), message);
    export const notStrictEqual = (a, b, message) => check(!Object.is(a, b), message);`,
};

export const leanYargs = {
  name: "lean-yargs",
  resolveId: {
    filter: { id: /^(string-width|assert)$/ },
    handler: (name, importer) => (importer.includes("node_modules") ? `\0lean-${name}.js` : null),
  },
  load: { filter: { id: /^\0lean-/ }, handler: (id) => SHIMS[id] },
  // yargs lays out the help of each command before it runs, for its own handler of errors. We have another.
  transform: {
    filter: { id: /yargs[\\/]build[\\/]lib[\\/]command\.js$/ },
    handler(code, id) {
      if (!code.includes(CACHE_HELP)) throw new Error(`${id} has changed; expected ${CACHE_HELP}`);
      return { code: code.replace(CACHE_HELP, ""), map: null };
    },
  },
};
