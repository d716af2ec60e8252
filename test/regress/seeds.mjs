/** The regression suite runs every scenario at the seeds from 1 to this one. */
export const REGRESS_SEEDS = 3;
