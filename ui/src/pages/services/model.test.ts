import { describe, expect, it } from 'vitest';
import { addressOf, dashboardUrl, failingChecks, serviceTone } from './model';
import { check, instance, service } from './test/fixtures';
import { maintenanceCommand, remotePageUrl, shellQuote } from './writes';

describe('catalog model', () => {
  it('escapes dashboard variables and accepts only HTTP(S)', () => {
    expect(dashboardUrl('https://g/?s={{Service.Name}}&d={{ Datacenter }}', 'a&b/$&', 'dc 1')).toBe(
      'https://g/?s=a%26b%2F%24%26&d=dc%201',
    );
    expect(dashboardUrl('http://g/{{constructor}}', 'a', 'dc1')).toBe('http://g/');
    expect(dashboardUrl('javascript:{{Service.Name}}', 'a', 'dc1')).toBeUndefined();
    expect(dashboardUrl('{{Service.Name}}', 'https://g/', 'dc1')).toBeUndefined();
    expect(dashboardUrl(undefined, 'a', 'dc1')).toBeUndefined();
  });

  it('formats addresses', () => {
    expect(addressOf(instance())).toBe('10.0.0.1:80');
    expect(addressOf(instance({}, { Address: 'fd00::1' }))).toBe('[fd00::1]:80');
    expect(addressOf(instance({}, { Port: 0 }))).toBe('10.0.0.1');
    expect(addressOf(instance({}, { SocketPath: '/run/web' }))).toBe('/run/web');
  });

  it('does not let maintenance hide a failure', () => {
    const base = { Status: 'critical', Instances: 3, Maintenance: 1 } as const;
    expect(serviceTone(service('a', { ...base, Passing: 2, Critical: 1 }))).toBe('maintenance');
    expect(serviceTone(service('a', { ...base, Passing: 1, Critical: 2 }))).toBe('critical');
    const checks = [
      check({ CheckID: 'ok' }),
      check({ CheckID: 'slow', Status: 'warning' }),
      check({ CheckID: '_node_maintenance', Status: 'critical' }),
      check({ CheckID: 'down', Status: 'critical' }),
    ];
    expect(failingChecks(checks).map((c) => c.CheckID)).toEqual([
      'down',
      '_node_maintenance',
      'slow',
    ]);
  });

  it('quotes commands for a shell', () => {
    expect(['a-1', '', '~', '$(id)', "it's"].map(shellQuote)).toEqual([
      'a-1',
      "''",
      "'~'",
      "'$(id)'",
      "'it'\\''s'",
    ]);
    const target = { node: 'w1', address: '', checks: [] };
    expect(maintenanceCommand(target, false, 'x')).toBe('konsulctl maint -disable');
  });

  it('links to another agent only by host name or IP address', () => {
    expect(new URL(remotePageUrl('fd00::1')!).hostname).toBe('[fd00::1]');
    for (const address of ['', 'a/b', 'user@host', 'a b']) {
      expect(remotePageUrl(address)).toBeUndefined();
    }
  });
});
