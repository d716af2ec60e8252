const HARMLESS = new Set(["INEFFECTIVE_DYNAMIC_IMPORT", "PLUGIN_TIMINGS"]);

/** `onLog` of rolldown, which only warns of a package that it cannot find, and then writes a script that cannot load. */
export function failOnWarning(level, log) {
  if (level === "warn" && !HARMLESS.has(log.code)) throw new Error(log.message);
}
