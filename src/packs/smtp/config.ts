import { z } from "zod";
import { portSchema } from "../http/stub/routes.ts";

/** Connections to this port begin with TLS (RFC 8314). */
export const TLS_PORT = 465;
export const SMTP_PORTS: readonly number[] = [25, TLS_PORT, 587, 1_025, 2_525];
export const HTTP_PORT = 8_025;

export const smtpConfig = z
  .strictObject({
    port: z
      .union([portSchema, z.array(portSchema).min(1)], { error: "a port, or a list of ports" })
      .optional()
      .describe(`Ports for SMTP. Port 465 begins with TLS. Default ${SMTP_PORTS.join(", ")}.`),
    auth: z.boolean().optional().describe("Whether it offers a login, which accepts any credentials. Default true."),
    httpPort: portSchema.optional().describe(`Port on which steps read the mails. Default ${HTTP_PORT}.`),
  })
  .refine(({ port = SMTP_PORTS, httpPort = HTTP_PORT }) => ![port].flat().includes(httpPort), {
    path: ["httpPort"],
    error: "a port that is not used for SMTP",
  });

export type SmtpConfig = z.infer<typeof smtpConfig>;
