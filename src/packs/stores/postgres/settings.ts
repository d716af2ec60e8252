/** Settings that the simulation depends on, each with its value and the reason. */
const FIXED: Readonly<Record<string, readonly [value: string, reason: string]>> = {
  listen_addresses: ["", "the server listens on no real port"],
  port: ["5432", "config.port sets the simulated port"],
  unix_socket_directories: [".", "the server's socket stays in its data directory"],
  ssl: ["off", "TLS is simulated, and always available"],
  wal_sync_method: ["fdatasync", "a commit must wait for the simulated disk"],
  // Equal seeds would draw equal names in /dev/shm.
  dynamic_shared_memory_type: ["mmap", "shared memory stays in the data directory"],
  huge_pages: ["off", "it depends on the machine"],
  jit: ["off", "the compiler is not deterministic"],
  io_method: ["sync", "asynchronous I/O is not deterministic"],
  // Recovery takes no virtual time, so a failing disk would repeat it without end.
  restart_after_crash: ["off", "the node's key restart does that"],
  logging_collector: ["off", "Faultline reads the log"],
  log_destination: ["stderr", "Faultline reads the log"],
  log_line_prefix: ["%e ", "Faultline reads the log"],
  log_min_messages: ["warning", "Faultline reads the log"],
  lc_messages: ["C", "Faultline reads the log"],
  log_hostname: ["off", "the server looks up no names"],
};

/** Settings that name files of the real machine. */
const PATHS = ["config_file", "data_directory", "external_pid_file", "hba_file", "ident_file"];

/** Settings that a scenario may change. */
const DEFAULTS = {
  timezone: "UTC",
  default_text_search_config: "pg_catalog.english",
  // These three shorten a start.
  shared_buffers: "16MB",
  max_files_per_process: "128",
  update_process_title: "off",
  // Old WAL segments would be part of every snapshot.
  min_wal_size: "2MB",
};

/** The settings of the command line. */
export function listFixedSettings(version: string): Record<string, string> {
  // The port is in postgresql.conf, because servers with different ports share a command line.
  const known = Object.entries(FIXED).filter(
    ([name]) => name !== "port" && (name !== "io_method" || parseInt(version, 10) >= 18),
  );
  return Object.fromEntries(known.map(([name, [value]]) => [name, value]));
}

/** @returns why a scenario cannot give a setting this value; `undefined` if it can. */
export function findFixedReason(name: string, value: string | number | boolean): string | undefined {
  if (PATHS.includes(name.toLowerCase())) return "Faultline provides the server's files";
  const [fixed, reason] = Object.hasOwn(FIXED, name.toLowerCase()) ? (FIXED[name.toLowerCase()] ?? []) : [];
  const given = typeof value === "boolean" ? (value ? "on" : "off") : `${value}`;
  return given === fixed ? undefined : reason;
}

export function isCommitDurable(settings: Readonly<Record<string, string | number | boolean>> = {}): boolean {
  return !/^(off|false|no|0)$/i.test(`${settings["synchronous_commit"] ?? "on"}`);
}

/** The text of postgresql.conf. */
export function formatSettings(settings: Readonly<Record<string, string | number | boolean>> = {}): string {
  return Object.entries<string | number | boolean>({ ...DEFAULTS, ...settings })
    .filter(([name]) => !Object.hasOwn(FIXED, name.toLowerCase()))
    .map(([name, value]) => `${name} = '${String(value).replace(/['\\]/g, "$&$&").replaceAll("\n", "\\n")}'\n`)
    .join("");
}
