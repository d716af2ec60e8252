/** The parts of d3 7 that the plots use; its packages ship no types. */
declare module "d3-scale" {
  export interface LinearScale {
    (value: number): number;
    nice(count: number): LinearScale;
    ticks(count: number): number[];
  }
  export interface BandScale {
    (index: number): number;
    bandwidth(): number;
  }
  export function scaleLinear(domain: readonly number[], range: readonly number[]): LinearScale;
  export function scaleBand(domain: readonly number[], range: readonly number[]): BandScale;
}

declare module "d3-shape" {
  export interface Line<Datum> {
    (data: readonly Datum[]): string | null;
    defined(isDefined: (datum: Datum) => boolean): Line<Datum>;
    digits(count: number): Line<Datum>;
  }
  export function line<Datum>(x: (datum: Datum) => number, y: (datum: Datum) => number): Line<Datum>;
}
