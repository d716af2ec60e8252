export function findOldRedisEnv(): NodeJS.ProcessEnv;
