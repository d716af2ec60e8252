import type { Problem } from "../problems.ts";
import type { ComposeProject, Service } from "./compose-file.ts";

/** The services of a project that `docker compose up` starts, and what is wrong with them. */
export class Services {
  readonly project: ComposeProject;
  readonly all: ReadonlyMap<string, Service>;
  readonly problems: Problem[] = [];
  readonly warnings: string[] = [];

  /** @param isNamed  True for a service that the scenario names, which starts whatever its profiles are. */
  constructor(project: ComposeProject, isNamed: (name: string) => boolean) {
    this.project = project;
    const starts = ([name, service]: readonly [string, Service]): boolean =>
      (service.isActive || isNamed(name)) && countReplicas(service) > 0;
    this.all = new Map([...project.services].filter(starts));
  }

  get(name: string): Service {
    return this.all.get(name) as Service;
  }

  /** @param fact  Continues a sentence about the service. */
  warn(name: string, fact: string): void {
    this.warnings.push(`The service "${name}" ${fact}`);
  }

  /** @param fact  Continues a sentence about the service. */
  refuse(name: string, fact: string, expected: string): void {
    this.problems.push({ code: "COMPOSE", path: ["compose"], message: `The service "${name}" ${fact}.`, expected });
  }
}

export function countReplicas({ scale, deploy }: Service): number {
  return scale ?? deploy?.replicas ?? 1;
}
