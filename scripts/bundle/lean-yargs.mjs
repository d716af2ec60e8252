// Removes work that yargs does at every start for a help text that is rarely shown.

const CACHE_HELP = "yargs.getInternalMethods().getUsageInstance().cacheHelpMessage();";
const WIDTH = "\0string-width.js";

export const leanYargs = {
  name: "lean-yargs",
  // string-width compiles Unicode's tables of emoji when it loads. Our help has only characters of width 1.
  resolveId: { filter: { id: /^string-width$/ }, handler: () => WIDTH },
  load: { filter: { id: /^\0string-width\.js$/ }, handler: () => "export default (text) => [...text].length;" },
  // yargs lays out the help of each command before it runs, for its own handler of errors. We have another.
  transform: {
    filter: { id: /yargs[\\/]build[\\/]lib[\\/]command\.js$/ },
    handler(code, id) {
      if (!code.includes(CACHE_HELP)) throw new Error(`${id} has changed; expected ${CACHE_HELP}`);
      return { code: code.replace(CACHE_HELP, ""), map: null };
    },
  },
};
