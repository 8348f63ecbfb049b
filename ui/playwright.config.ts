import { defineConfig } from '@playwright/test';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

function findChromium(): string {
  const names = ['chromium', 'chromium-browser', 'google-chrome'];
  const directories = (process.env.PATH ?? '').split(delimiter);
  const candidates = names.flatMap((name) => directories.map((directory) => join(directory, name)));
  const path = process.env.CHROMIUM || candidates.find(existsSync);
  if (!path) throw new Error('Chromium is not on PATH. Install it, or set CHROMIUM to its path.');
  return path;
}

// Unless disabled, the address bar's popups take a second of CPU time in every new context.
// The flag replaces Playwright's own, so the last two lines repeat the relevant part of that.
const DISABLED_FEATURES = [
  'WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,PreloadTopChromeWebUI',
  'AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,DialMediaRouteProvider',
  'HttpsUpgrades,MediaRouter,OptimizationHints,PaintHolding,RenderDocument,Translate',
];

export default defineConfig({
  testDir: 'e2e',
  snapshotPathTemplate: '{testDir}/screenshots/{arg}{ext}',
  updateSnapshots: 'none',
  forbidOnly: !!process.env.CI,
  workers: 1,
  retries: 0,
  reporter: 'list',
  // Deadlines are generous, because builds and other tests may share the machine.
  timeout: 120_000,
  expect: { timeout: 30_000, toHaveScreenshot: { threshold: 0.02, maxDiffPixels: 20 } },
  use: {
    actionTimeout: 30_000,
    viewport: { width: 1280, height: 800 },
    locale: 'en-US',
    timezoneId: 'UTC',
    contextOptions: { reducedMotion: 'reduce' },
    screenshot: 'only-on-failure',
    launchOptions: {
      executablePath: findChromium(),
      args: [
        '--disable-gpu',
        '--disable-lcd-text',
        '--font-render-hinting=none',
        `--disable-features=${DISABLED_FEATURES.join()}`,
      ],
      env: {
        ...process.env,
        FONTCONFIG_FILE: fileURLToPath(new URL('e2e/support/fonts.conf', import.meta.url)),
      },
    },
  },
  projects: [
    { name: 'e2e', testMatch: '*.spec.ts' },
    { name: 'bench', testMatch: 'bench.ts', timeout: 30 * 60_000 },
  ],
});
