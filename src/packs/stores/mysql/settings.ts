// The server's options: those that the simulation depends on, those that can have no effect in it, and the defaults.
export type Settings = Readonly<Record<string, string | number | boolean>>;

/** Options with the only value that the simulation can follow, and the reason. */
const FIXED: Readonly<Record<string, readonly [value: string, reason: string]>> = {
  innodb_use_native_aio: ["off", "asynchronous I/O is not deterministic"],
  innodb_flush_method: ["fsync", "a commit must wait for the simulated disk"],
  innodb_status_output_locks: ["on", "Faultline reads the holders of locks from InnoDB's status"],
  skip_name_resolve: ["on", "the server looks up no names"],
};

/** Patterns of the names of other refused options, by the reason. */
const REFUSED: Readonly<Record<string, string>> = {
  "config.port sets the simulated port": "port",
  "the server listens on no real port or socket": `
    bind_address socket skip_networking admin_(address|port) extra_port mysqlx\\w* proxy_protocol_networks`,
  "Faultline provides the server's files and starts its process": `
    (base|data|tmp)dir pid_file (no_)?defaults\\w* user chroot daemonize initialize\\w* bootstrap help version validate_config
    innodb_(\\w+_home_dir|undo_directory|directories|tmpdir|temp_tablespaces_dir|doublewrite_dir) (plugin|lc_messages)_dir
    relay_log(_index|_info_file)?`,
  "config.init fills the database": "init_file",
  "config.rootPassword sets the access to the server": "skip_grant_tables",
  "TLS is simulated outside the server, and always available": `
    (skip_|admin_)?(ssl|tls)(_\\w+)? require_secure_transport auto_generate_certs`,
  "the server's log is not kept; the report has its statements, errors and lock waits": `
    log_error\\w* log_warnings (general|slow_query)_log_file log_slow_query_file innodb_status_(file|output) console syslog`,
  "only plain replication is supported; a node with command runs the server with any option": `
    (replicate|group_replication|wsrep|rpl_semi_sync)(_\\w+)?`,
  "it depends on the machine": `
    large_pages memlock innodb_(dedicated_server|numa_interleave|linux_aio) innodb_(log|data)_file_(buffering|write_through|mmap)`,
  "each connection needs a thread of its own": "thread_handling thread_pool_\\w+",
};

const RULES = Object.entries(REFUSED).map(([reason, names]) => ({
  reason,
  pattern: new RegExp(`^(${names.trim().split(/\s+/).join("|")})$`),
}));

/** Options that the empty database depends on. */
const OF_INSTALLER = /^(lower_case_table_names|innodb_(page_size|data_file_path|undo_tablespaces))$/;

/** The server reads `-` as `_`, and `loose` only turns an error into a warning. */
function toName(key: string): string {
  return key
    .toLowerCase()
    .replaceAll("-", "_")
    .replace(/^loose_/, "");
}

function toWord(value: string | number | boolean): string {
  const text = `${value}`.toLowerCase();
  return /^(true|1|)$/.test(text) ? "on" : /^(false|0)$/.test(text) ? "off" : text;
}

/** @returns why a scenario cannot give an option this value; `undefined` if it can. */
export function findRefusalReason(key: string, value: string | number | boolean): string | undefined {
  const name = toName(key);
  if (!Object.hasOwn(FIXED, name)) return RULES.find(({ pattern }) => pattern.test(name))?.reason;
  const [fixed, reason] = FIXED[name] ?? [];
  return toWord(value) === fixed ? undefined : reason;
}

/** False if an acknowledged commit may be lost when the process or the machine ends. */
export function isCommitDurable(settings: Settings = {}): boolean {
  return Object.entries(settings).every(
    ([key, value]) => toName(key) !== "innodb_flush_log_at_trx_commit" || /^(on|3)$/.test(toWord(value)),
  );
}

export function selectForInstaller(settings: Settings = {}): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => OF_INSTALLER.test(toName(key))));
}

/** The arguments for some defaults, the settings that replace them, and the fixed options. The last mention of an option counts. */
export function formatOptions(defaults: Settings, settings: Settings): string[] {
  const given = [...Object.entries(defaults), ...Object.entries(settings)].map(([key, value]) => {
    const name = key.toLowerCase().replace(/^(loose|skip|disable)_/, "$1-");
    if (typeof value !== "boolean") return `--${name}=${value}`;
    return value ? `--${name}` : /^(loose|skip)-/.test(name) ? `--${name}=0` : `--skip-${name}`;
  });
  return [...given, ...Object.entries(FIXED).map(([name, [value]]) => `--${name}=${value}`)];
}
