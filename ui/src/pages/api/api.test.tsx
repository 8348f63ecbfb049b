import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import ApiExplorer from '.';
import { setToken } from '../../lib';
import {
  act,
  captureDownloads,
  findEditor,
  mockApi,
  renderAt,
  reply,
  requests,
  requestsTo,
  screen,
  waitFor,
} from '../../test';
import { indent, KEPT_BYTES_MAX, send, SHOWN_BYTES_MAX, textOf, type Exchange } from './exchange';
import { specToJson } from './openapi-plugin';
import { curl, prepare } from './request';
import { OPERATIONS, resolve, SPEC_JSON } from './spec';

const op = (id: string) => OPERATIONS.find(({ operationId }) => operationId === id)!;
const open = (query: string) =>
  renderAt(`/ui/api?${query}`, <ApiExplorer />, { token: 's3cret' }).user;

describe('specification', () => {
  it('drops test extensions and keeps 64-bit integers', () => {
    const yaml = 'a: {x-tried: [1], x-untried: b, x-permission: c, max: 18446744073709551615}';
    expect(specToJson(yaml)).toBe('{"a":{"x-permission":"c","max":18446744073709551615}}');
  });

  it('has a unique link, resolvable references and a complete path for every operation', () => {
    expect(new Set(OPERATIONS.map((each) => each.operationId)).size).toBe(OPERATIONS.length);
    for (const [, $ref] of SPEC_JSON.matchAll(/"\$ref":"(.+?)"/g))
      expect(resolve({ $ref })).not.toEqual({});
    for (const each of OPERATIONS) {
      const values = Object.fromEntries(each.parameters.map(({ name }) => [`path ${name}`, 'x']));
      expect(prepare(each, values, '').target).toMatch(/^\/(v1|eureka)\/[^{]+$/);
    }
  });
});

describe('requests', () => {
  it.each(['a b/%2e%2e/?#', '//other.invalid/', '\\..\\..\\x', '.\t./x', '$&é'])(
    'keeps the key %j below its route',
    (key) => {
      const url = new URL(prepare(op('kvGet'), { 'path key': key }, '').target, location.href);
      expect(url.origin + decodeURIComponent(url.pathname)).toBe(`${location.origin}/v1/kv/${key}`);
    },
  );

  it.each(['..', 'a/../../agent/leave', './a', ''])('rejects the ID %j', (id) => {
    expect(() => prepare(op('aclTokenRead'), { 'path id': id }, '')).toThrow('"id"');
  });

  it('encodes flags, lists and headers', () => {
    const values = {
      'query prefix': 'a&b\nc,d\n',
      'query coalesce': '1',
      'header Last-Event-ID': '7',
    };
    expect(prepare(op('stream'), values, '')).toEqual({
      method: 'GET',
      target: '/v1/stream?prefix=a%26b&prefix=c%2Cd&coalesce',
      headers: { 'Last-Event-ID': '7' },
    });
  });

  it('quotes the curl command for a shell', () => {
    const body = `@it's "$HOME" \`echo\` \\\n!`;
    const command = curl(op('kvPut'), prepare(op('kvPut'), { 'path key': "o'k" }, body), true);
    const script = `CONSUL_HTTP_TOKEN=t; curl() { printf '%s|' "$@"; }; ${command}`;
    expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(
      `-X|PUT|${location.origin}/v1/kv/o'k|-H|X-Consul-Token: t|-H|Content-Type: application/octet-stream|--data-raw|${body}|`,
    );
  });
});

describe('responses', () => {
  it.each([
    [KEPT_BYTES_MAX, 'complete'],
    [KEPT_BYTES_MAX + 1, 'too large'],
  ])('limits a body of %d bytes', async (size, state) => {
    mockApi({ '/v1/kv/': () => new Response(new Uint8Array(size).fill(97)) });
    let last!: Exchange;
    await send(prepare(op('kvGet'), {}, ''), '', new AbortController().signal, (e) => (last = e));
    expect([last.state, last.size, textOf(last)!.length]).toEqual([
      state,
      KEPT_BYTES_MAX,
      SHOWN_BYTES_MAX,
    ]);
  });

  it('indents JSON without changing its values', () => {
    const value = { a: [1, { 'b,"': '{ \\' }], c: {}, d: [] };
    expect(indent(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
    expect(indent('[18446744073709551615,"cut, of')).toBe('[\n  18446744073709551615,\n  "cut, of');
  });
});

describe('page', () => {
  it('searches operations and shows their permission, schema and examples', async () => {
    const user = open('q=put+txn');
    const links = screen.getByLabelText('Operations').querySelectorAll('a');
    expect(links).toHaveLength(1);
    await user.click(links[0]!);
    await screen.findByText('Permissions depend on the body');
    screen.getByText('array of TxnOp');
    await user.selectOptions(screen.getAllByLabelText('Example')[0]!, 'unknown');
    expect(screen.getByLabelText('request example').textContent).toContain('"increment"');
  });

  it('sends the token but never shows it, and clears the response on logout', async () => {
    mockApi({ '/v1/kv/a': reply(404, '<b>no</b>') });
    const user = open('op=kvGet&q=kvGet');
    await user.click(screen.getByLabelText('raw'));
    await user.type(screen.getByLabelText('key'), 'a{Enter}');
    await screen.findByText('<b>no</b>');
    expect(screen.getByLabelText('Response status').textContent).toContain('404');
    expect(requests.map((r) => [r.token, r.query.has('raw'), r.init.mode])).toEqual([
      ['s3cret', true, 'same-origin'],
    ]);
    expect(document.body.textContent).not.toContain('s3cret');
    await act(() => setToken(''));
    expect(screen.queryByText('<b>no</b>')).toBeNull();
  });

  it('writes only after confirmation', async () => {
    mockApi({ 'PUT /v1/kv/a': true });
    const user = open('op=kvPut&q=kvPut');
    await (await findEditor('Request body')).replace('v');
    await user.type(screen.getByLabelText('key'), 'a{Enter}');
    const confirm = await screen.findByText('Send PUT');
    expect(requests).toEqual([]);
    await user.click(confirm);
    await screen.findByLabelText('response body');
    expect(requestsTo('/v1/kv/a', 'PUT').map((r) => r.body)).toEqual(['v']);
  });

  it('counts the keys of a recursive delete', async () => {
    mockApi({ '/v1/browse/kv-usage': { Keys: 1200, Bytes: 2048 } });
    const user = open('op=kvDelete&q=kvDelete');
    await user.click(screen.getByLabelText('recurse'));
    await user.type(screen.getByLabelText('key'), 'a/{Enter}');
    await screen.findByText('This deletes 1,200 keys (2 KiB).');
    expect(requests.map((r) => r.query.get('prefix'))).toEqual(['a/']);
  });

  it('shows a stream as it arrives, until it is cancelled', async () => {
    mockApi({
      '/v1/stream': ({ init }) => {
        const start = (stream: ReadableStreamDefaultController) => {
          stream.enqueue(new TextEncoder().encode('event: first'));
          init.signal!.addEventListener('abort', () => stream.error(new Error('aborted')));
        };
        return new Response(new ReadableStream({ start }));
      },
    });
    const user = open('op=stream&q=stream');
    await user.click(screen.getByText('Send request'));
    await screen.findByText('event: first');
    await user.click(screen.getByText('Cancel request'));
    await screen.findByText('Cancelled.');
    screen.getByText('event: first');
  });

  it('downloads a binary body unchanged, and the specification', async () => {
    const files = captureDownloads();
    const bytes = new Uint8Array([31, 139, 0, 255]);
    mockApi({
      '/v1/snapshot': () =>
        new Response(bytes, { headers: { 'Content-Type': 'application/x-gzip' } }),
    });
    const user = open('op=snapshotSave&q=snapshot');
    await user.click(screen.getByText('Send request'));
    await user.click(await screen.findByText('Download'));
    screen.getByText(/The body is binary/);
    await user.click(screen.getByText('Download OpenAPI'));
    await waitFor(() =>
      expect(files.map((f) => f.name)).toEqual(['snapshotSave.gz', 'konsul-openapi.json']),
    );
    expect(new Uint8Array(await files[0]!.blob.arrayBuffer())).toEqual(bytes);
    expect(JSON.parse(await files[1]!.blob.text())).toEqual(JSON.parse(SPEC_JSON));
  });
});
