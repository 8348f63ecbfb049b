// Signs in at Keycloak in Chromium, for test_keycloak.py: node sign_in.mjs cli|ui URL.
// Prints the text of the CLI's final page, or the secret that the UI has stored.
import { createRequire } from 'node:module';

const { chromium } = createRequire(new URL('../../ui/', import.meta.url))('playwright-core');
const [client, url] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
const page = await browser.newPage();
page.setDefaultTimeout(45_000);
try {
  await page.goto(url);
  if (client === 'ui') {
    await page.getByRole('button', { name: 'Log in', exact: true }).first().click();
    await page.getByRole('button', { name: 'Log in with Corp' }).click();
  }
  await page.locator('#username').fill('alice');
  await page.locator('#password').fill('wonderland');
  await page.locator('#kc-login').click();
  if (client === 'ui') {
    await page.waitForURL((now) => now.href.startsWith(url) && !now.href.includes('callback'));
    console.log(await page.evaluate(() => sessionStorage.getItem('konsul.token')));
  } else {
    await page.waitForURL(/\/oidc\/callback(\?|$)/);
    console.log(await page.innerText('body'));
  }
} catch (error) {
  console.error(page.url(), await page.innerText('body'));
  throw error;
} finally {
  await browser.close();
}
