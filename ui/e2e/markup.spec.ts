import { expect, test } from './support/fixtures';
import { group, link, list, settle, table, textbox, title } from './support/ui';

const MARKUP = `"'><img data-injected src=x onerror=alert(1)><b data-injected>`;
const SEGMENT = encodeURIComponent(MARKUP);

test('markup in names, values and check output stays text', async ({ page, agent }) => {
  const Meta = { note: MARKUP, url: 'javascript:alert(1)', 'depends-on': 'shop-db' };
  await agent.put('/v1/catalog/register', {
    Node: MARKUP,
    Address: '192.0.2.66',
    NodeMeta: Meta,
    Service: { Service: MARKUP, Tags: [MARKUP], Meta },
    Check: { Name: MARKUP, ServiceID: MARKUP, Status: 'critical', Output: MARKUP, Notes: MARKUP },
  });
  await agent.put('/v1/session/create', { Name: MARKUP, Node: MARKUP, Checks: [] });
  await agent.write({ [`markup/${MARKUP}`]: MARKUP });
  await agent.put(`/v1/event/fire/${SEGMENT}`, MARKUP);
  await agent.put('/v1/acl/token', { Description: MARKUP });

  const views = {
    overview: table(page, 'Failing services'),
    services: table(page, 'Services'),
    [`services/${SEGMENT}`]: table(page, 'Instances'),
    [`services/${SEGMENT}/instances/${SEGMENT}/${SEGMENT}`]: group(page, `output of ${MARKUP}`),
    nodes: table(page, 'Nodes'),
    [`nodes/${SEGMENT}`]: title(page),
    'dependencies?view=table': table(page, 'Dependencies'),
    'kv/markup/': link(page, MARKUP),
    [`kv/markup/${SEGMENT}/edit`]: textbox(page, 'Value'),
    [`search?q=${SEGMENT}`]: list(page, 'Search results'),
    sessions: table(page, 'Sessions'),
    events: table(page, 'Events'),
    'acls/tokens': table(page, 'Tokens'),
  };
  for (const [path, content] of Object.entries(views)) {
    await test.step(path, async () => {
      await page.goto(path);
      await expect(content).toContainText(MARKUP);
      await settle(page);
      await expect(page.locator('[data-injected], [href^="javascript:"]')).toHaveCount(0);
    });
  }
  await agent.put('/v1/catalog/deregister', { Node: MARKUP });
});
