import type { BrowserContext } from '@playwright/test';

/** Collects console errors, exceptions, CSP violations and requests to other origins. */
export class Guard {
  private readonly errors: string[] = [];
  private readonly violations: string[] = [];
  private readonly allowed: RegExp[] = [];
  /** The host of an identity provider, to which the page may navigate. */
  provider?: string;

  async watch(context: BrowserContext) {
    const report = (text: string) => void this.violations.push(text);
    await context.exposeFunction('reportViolation', report);
    await context.addInitScript(() => {
      const { reportViolation } = window as unknown as Record<string, (text: string) => void>;
      addEventListener('securitypolicyviolation', (event) =>
        reportViolation!(`CSP violation: ${event.violatedDirective} ${event.blockedURI}`),
      );
    });
    context.on('console', (message) => {
      if (message.type() !== 'error') return;
      this.errors.push(`Console error: ${message.text()} ${message.location().url}`);
    });
    context.on('weberror', (event) => report(`Exception: ${event.error().stack}`));
    context.on('page', (page) => {
      let host: string | undefined; // Of the page's first request.
      const check = (url: string) => {
        if (/^(data|blob):/.test(url)) return;
        if (new URL(url).host === this.provider) return;
        host ??= new URL(url).host;
        if (new URL(url).host !== host) report(`Request to another origin: ${url}`);
      };
      page.on('request', (request) => check(request.url()));
      page.on('websocket', (socket) => check(socket.url()));
    });
  }

  /** Expects console errors that match. Chromium logs one for each failed request. */
  allow(pattern: RegExp) {
    this.allowed.push(pattern);
  }

  allowStatus(status: number, path = '/v1/') {
    this.allow(new RegExp(`status of ${status} .*:8500${path}`));
  }

  /** Returns the unexpected events so far, and clears them. */
  drain(): string[] {
    const errors = this.errors.splice(0).filter((e) => !this.allowed.some((p) => p.test(e)));
    return [...new Set([...this.violations.splice(0), ...errors])];
  }
}
