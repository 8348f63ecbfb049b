import { AxeBuilder } from '@axe-core/playwright';
import { expect, test, type Page } from '@playwright/test';
import { userPath } from './agent';
import { settle } from './ui';

const TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'];
const { AUDIT_SCREENSHOTS } = process.env;
let audits = 0;

/** Runs axe in both themes, and checks for overflow at 375 px. */
export async function audit(page: Page) {
  await settle(page);
  audits++;
  for (const [colorScheme, width] of [
    ['light', 1280],
    ['dark', 1280],
    ['dark', 375],
  ] as const) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme);
    const overflow = () =>
      [...document.querySelectorAll('html, dialog[open], .modal-body')]
        .filter((element) => element.scrollWidth > element.clientWidth)
        .map((element) => `${element.tagName} is ${element.scrollWidth} px wide`);
    await expect.poll(() => page.evaluate(overflow), `overflow at ${width} px`).toEqual([]);

    if (AUDIT_SCREENSHOTS) {
      const name = `${test.info().title.replace(/\W+/g, '-').slice(0, 30)}-${audits}-${colorScheme}-${width}`;
      await page.screenshot({ path: userPath(`${AUDIT_SCREENSHOTS}/${name}.png`), fullPage: true });
    }

    // The legacy mode saves opening a second page for each run.
    const axe = new AxeBuilder({ page }).setLegacyMode();
    axe.options({ runOnly: TAGS, resultTypes: ['violations'] });
    const violations = (await axe.analyze()).violations.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id}: ${target}: ${failureSummary}`),
    );
    expect.soft(violations, `${colorScheme} theme at ${width} px`).toEqual([]);
  }
  await page.setViewportSize({ width: 1280, height: 800 });
}
