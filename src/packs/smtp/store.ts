// The mails of a stub. They outlive its processes, since a mail that was sent cannot be taken back.
import type { Store, StoreDump, StoredItem } from "../../lab/pack/store.ts";
import type { NodeEnv } from "../../ports/node.ts";
import { requireMachine } from "../http/wire.ts";
import type { SmtpConfig } from "./config.ts";
import { MAIL, type Mail } from "./mail.ts";

interface MailDump extends StoreDump {
  readonly mails: readonly Mail[];
}

/** Mails by cluster. The nodes of a group share one list, which their common settings lead to. */
const MAILS = new WeakMap<object, Map<SmtpConfig, Mail[]>>();

export function openMails(env: NodeEnv, config: SmtpConfig): Mail[] {
  const cluster = requireMachine(env).names;
  const all = MAILS.get(cluster) ?? new Map<SmtpConfig, Mail[]>();
  const mails = all.get(config) ?? [];
  MAILS.set(cluster, all.set(config, mails));
  return mails;
}

export function openMailStore(mails: Mail[]): Store<MailDump> {
  return {
    holds: "effects",
    dump() {
      const items = new Map(mails.map((mail, i): [string, StoredItem] => [`#${i}`, { key: null, value: { ...mail } }]));
      return { places: new Map(items.size === 0 ? [] : [[MAIL, items]]), mails: [...mails] };
    },
    restore(dump) {
      mails.length = 0;
      for (const mail of dump.mails) mails.push(mail);
      return true;
    },
  };
}
