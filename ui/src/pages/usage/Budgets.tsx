import { Coins, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Confirm,
  Empty,
  KeyValues,
  Meter,
  NumberField,
  Pager,
  Select,
  StatusBadge,
  Table,
  TextField,
  toast,
  useLocalPages,
  type Column,
} from '../../components';
import { api, href, useFetch, useNs, usePolled } from '../../lib';
import { useCanWrite } from '../acls/checks';
import { formatMoney } from './model';

const PRICES = {
  MillionReads: 'Million reads',
  MillionWrites: 'Million writes',
  GiBMonth: 'GiB for a month',
  InstanceMonth: 'Instance for a month',
};
const PRICE_NAMES = Object.keys(PRICES) as (keyof typeof PRICES)[];
const SETTINGS = '/v1/usage/settings';
const STATES = {
  ok: ['passing', 'Within budget'],
  'at-risk': ['warning', 'At risk'],
  exceeded: ['critical', 'Exceeded'],
} as const;

interface Settings {
  Currency: string;
  Prices: Record<keyof typeof PRICES, number>;
}

interface Budget {
  Namespace: string;
  Currency: string;
  Amount: number;
  Spent: number;
  Forecast: number;
  State: keyof typeof STATES;
}

const pathOf = (ns: string) => `/v1/usage/budget/${encodeURIComponent(ns)}`;

function PricesDialog({ settings, onClose }: { settings: Settings; onClose: () => void }) {
  const [Currency, setCurrency] = useState(settings.Currency);
  const [Prices, setPrices] = useState(settings.Prices);
  async function save() {
    await api.put(SETTINGS, { json: { Currency: Currency.trim(), Prices } });
    toast.success('Saved the prices.');
  }
  return (
    <Confirm
      title="Edit prices"
      confirmLabel="Save prices"
      destructive={false}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        <TextField label="Currency" required value={Currency} onChange={setCurrency} />
        <div class="field-grid">
          {PRICE_NAMES.map((name) => (
            <NumberField
              key={name}
              label={PRICES[name]}
              step="any"
              placeholder="Free"
              value={Prices[name]}
              onChange={(price) => setPrices({ ...Prices, [name]: price })}
            />
          ))}
        </div>
      </div>
    </Confirm>
  );
}

function BudgetDialog({
  budget,
  currency,
  onClose,
}: {
  budget?: Budget;
  currency: string;
  onClose: () => void;
}) {
  const selected = useNs();
  const [ns, setNs] = useState(budget?.Namespace ?? selected);
  const [Amount, setAmount] = useState(budget?.Amount ?? 0);
  const names = useFetch<{ Name: string }[]>('/v1/namespaces').data?.map(({ Name }) => Name) ?? [];
  async function save() {
    await api.put(pathOf(ns), { json: { Amount } });
    toast.success(`Saved the budget of ${ns}.`);
  }
  return (
    <Confirm
      title="Set a budget"
      confirmLabel="Save budget"
      destructive={false}
      disabled={!Amount}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        <Select
          label="Namespace"
          disabled={!!budget}
          options={[...new Set([...names, ns])]}
          value={ns}
          onChange={setNs}
        />
        <NumberField
          label={`${currency} per month`}
          step="any"
          value={Amount}
          onChange={setAmount}
        />
      </div>
    </Confirm>
  );
}

const COLUMNS: Column<Budget>[] = [
  {
    header: 'Namespace',
    cell: ({ Namespace }) => <a href={href(['namespaces', Namespace])}>{Namespace}</a>,
  },
  {
    header: 'Status',
    cell: ({ State }) => <StatusBadge status={STATES[State][0]}>{STATES[State][1]}</StatusBadge>,
  },
  {
    header: 'Spent',
    cell: (b) => (
      <Meter used={b.Spent} limit={b.Amount} format={(amount) => formatMoney(amount, b.Currency)} />
    ),
  },
  { header: 'Forecast', align: 'right', cell: (b) => formatMoney(b.Forecast, b.Currency) },
];

export function Budgets() {
  const settings = usePolled<Settings>(SETTINGS, 30_000);
  const budgets = usePolled<Budget[]>('/v1/usage/budgets', 30_000);
  const paged = useLocalPages(budgets.data ?? []);
  const canWrite = useCanWrite('operator');
  const [open, setOpen] = useState<['prices' | 'budget' | 'remove', Budget?]>();
  function close() {
    setOpen(undefined);
    settings.refresh();
    budgets.refresh();
  }
  const actions: Column<Budget> = {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    cell: (budget) => (
      <span class="button-group">
        <Button
          small
          variant="ghost"
          icon={Pencil}
          label={`Edit the budget of ${budget.Namespace}`}
          onClick={() => setOpen(['budget', budget])}
        />
        <Button
          small
          variant="ghost"
          icon={Trash2}
          label={`Remove the budget of ${budget.Namespace}`}
          onClick={() => setOpen(['remove', budget])}
        />
      </span>
    ),
  };
  const editable = canWrite && settings.data;
  const [dialog, budget] = open ?? [];
  return (
    <>
      <Card
        title="Budgets"
        description="For this month. An exceeded budget is reported, but refuses no requests."
        flush
        actions={
          editable && (
            <Button small icon={Plus} onClick={() => setOpen(['budget'])}>
              Set a budget
            </Button>
          )
        }
      >
        <Async
          resource={budgets}
          empty={
            <Empty
              icon={Coins}
              title="No budgets"
              action={
                editable && (
                  <Button onClick={() => setOpen(['budget'])}>Add the first budget</Button>
                )
              }
            >
              An operator sets one here, or with <code>konsulctl usage budget write</code>.
            </Empty>
          }
          requires="operator:read"
        >
          {() => (
            <Table
              label="Budgets"
              columns={canWrite ? [...COLUMNS, actions] : COLUMNS}
              rows={paged.rows}
              rowKey={(b) => b.Namespace}
            />
          )}
        </Async>
        <Pager paged={paged} />
      </Card>
      <Card
        title="Prices"
        actions={
          editable && (
            <Button small icon={Pencil} onClick={() => setOpen(['prices'])}>
              Edit prices
            </Button>
          )
        }
      >
        <Async resource={settings}>
          {({ Prices, Currency }) => (
            <KeyValues
              items={PRICE_NAMES.map((name) => [PRICES[name], `${Prices[name]} ${Currency}`])}
            />
          )}
        </Async>
      </Card>
      {dialog === 'prices' && editable && <PricesDialog settings={editable} onClose={close} />}
      {dialog === 'budget' && editable && (
        <BudgetDialog budget={budget} currency={editable.Currency} onClose={close} />
      )}
      {dialog === 'remove' && budget && (
        <Confirm
          title="Remove budget"
          confirmLabel="Remove"
          onConfirm={() => api.delete(pathOf(budget.Namespace))}
          onClose={close}
        >
          This removes the budget of <strong>{budget.Namespace}</strong>. Its usage is still
          metered.
        </Confirm>
      )}
    </>
  );
}
