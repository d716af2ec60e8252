import type { StoreCopier, StoreKind } from "../../packs/host/store-copy.ts";

const COPIERS: Readonly<Record<StoreKind, () => Promise<StoreCopier>>> = {
  postgres: async () => (await import("../../packs/postgres/host/copy.ts")).postgresCopier,
  mysql: async () => (await import("../../packs/mysql/host/copy.ts")).mysqlCopier,
  mongodb: async () => (await import("../../packs/mongodb/host/copy.ts")).mongodbCopier,
  redis: async () => (await import("../../packs/redis/host/copy.ts")).redisCopier,
};

/** Loads the part of a pack that copies its kind of store. */
export function loadCopier(kind: StoreKind): Promise<StoreCopier> {
  return COPIERS[kind]();
}
