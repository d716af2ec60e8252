export function reservePort(): Promise<number>;
export function reserveAddresses(count: number): Promise<string[]>;
