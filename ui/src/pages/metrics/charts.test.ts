import { expect, it } from 'vitest';
import { formatValue, isolated, ticks, type Unit } from './charts';

it.each<[number | null, Unit, string]>([
  [null, 'seconds', '0 ms,500 µs,1 ms'],
  [0.027, 'seconds', '0 ms,10 ms,20 ms,30 ms'],
  [0, 'entries', '0,1'],
  [3, 'count', '0,1,2,3,4'],
  [1e6, 'count', '0,500K,1M,1.5M'],
  [0.5, 'per second', '0/s,0.2/s,0.4/s,0.6/s'],
  [22e6, 'bytes', '0 B,8 MiB,16 MiB,24 MiB'],
])('the axis for a maximum of %s %s is %s', (max, unit, labels) => {
  expect(
    ticks(max, unit)
      .map((value) => formatValue(value, unit, true))
      .join(),
  ).toBe(labels);
});

it('an axis always covers its data with a few ticks', () => {
  for (const unit of ['seconds', 'bytes', 'count', 'per second'] as const) {
    for (let max = 1e-6; max < 1e13; max *= 1.37) {
      const values = ticks(max, unit);
      expect(values.at(-1)).toBeGreaterThan(max);
      expect(values.length).toBeLessThanOrEqual(6);
    }
  }
});

it('distinguishes zero, small and missing values', () => {
  expect([0, 0.003, 12_345.6, null].map((value) => formatValue(value, 'per second'))).toEqual([
    '0/s',
    '0.003/s',
    '12,346/s',
    '–',
  ]);
});

it('finds the samples that no line reaches', () => {
  expect(isolated([0, null, 1, 2, null, 3, null, 4])).toEqual([0, 5, 7]);
  expect(isolated([])).toEqual([]);
});
