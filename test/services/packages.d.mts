export function linkServicePackages(folder: string, checkout: string): void;
