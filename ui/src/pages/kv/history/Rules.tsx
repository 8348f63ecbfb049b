import { History, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Can,
  Card,
  Confirm,
  Empty,
  RelativeTime,
  Table,
  TextField,
  toast,
  type Column,
} from '../../../components';
import {
  api,
  apiDuration,
  DEFAULT_NS,
  formatBytes,
  formatCount,
  plural,
  shortDuration,
  useNs,
} from '../../../lib';
import { isAmbiguous, showName } from '../keys';
import { KeyLink, Name } from '../parts';
import { historyHref, historyPath, useRuleNeeds, useRules, type Rule } from './api';

const MIB = 1024 * 1024;
const DEFAULTS = { MaxVersions: 100, MaxAge: '720h', MaxBytes: 64 * MIB };

const describePrefix = (prefix: string) => showName(prefix) || 'all keys';

/** Edits `rule`, or creates one and suggests `prefix`. */
function RuleDialog(props: { prefix: string; rule?: Rule; onClose: () => void }) {
  const { rule } = props;
  const limits = rule ?? DEFAULTS;
  const rules = useRules().data;
  const needsFor = useRuleNeeds();
  const inTeam = useNs() !== DEFAULT_NS;
  const [prefix, setPrefix] = useState(props.prefix);
  const [versions, setVersions] = useState(String(limits.MaxVersions));
  const [age, setAge] = useState(shortDuration(limits.MaxAge));
  const [size, setSize] = useState(inTeam && !rule ? '' : String(limits.MaxBytes / MIB));
  async function save() {
    if (!/^\d+$/.test(versions.trim())) throw new Error('Versions per key must be a whole number.');
    if (size.trim() && !(Number(size) > 0 && Number(size) < Infinity))
      throw new Error('The size must be a positive number of MiB.');
    if (!age.trim()) throw new Error('Enter a maximum age, such as 30d.');
    if (!rule && rules?.some(({ Prefix }) => Prefix === prefix)) {
      throw new Error('This prefix already has a rule. Edit that rule instead.');
    }
    const json = {
      MaxVersions: Number(versions),
      MaxAge: apiDuration(age),
      MaxBytes: size.trim() ? Math.round(Number(size) * MIB) : undefined,
    };
    await api.put(historyPath('rules', { prefix }), { json });
    toast.success(`History is ${rule ? 'updated' : 'enabled'} for ${describePrefix(prefix)}.`);
  }
  return (
    <Confirm
      title={rule ? 'Edit retention rule' : 'Enable history'}
      confirmLabel={rule ? 'Save rule' : 'Enable'}
      destructive={false}
      needs={needsFor?.(prefix)}
      onConfirm={save}
      onClose={props.onClose}
    >
      <div class="stack">
        <TextField
          label="Prefix"
          mono
          value={prefix}
          onChange={setPrefix}
          readOnly={!!rule}
          hint="An empty prefix covers all keys. Rules may not overlap."
        />
        <TextField
          label="Versions per key"
          inputMode="numeric"
          value={versions}
          onChange={setVersions}
        />
        <TextField
          label="Maximum age"
          value={age}
          onChange={setAge}
          hint="A duration, such as 90m or 30d."
        />
        <TextField
          label="Maximum size (MiB)"
          inputMode="decimal"
          value={size}
          onChange={setSize}
          hint={
            inTeam &&
            "It counts against the namespace's byte quota. Leave it empty for the default."
          }
        />
        <p class="muted small">
          {rule
            ? `Lower limits permanently evict the oldest of the ${plural(rule.Changes, 'retained change')}.`
            : 'Overwritten and deleted values stay readable to every token that can read the key.'}
        </p>
      </div>
    </Confirm>
  );
}

function DeleteRuleDialog({ rule, onClose }: { rule: Rule; onClose: () => void }) {
  async function remove() {
    await api.delete(historyPath('rules', { prefix: rule.Prefix }));
    toast.success(`History is disabled for ${describePrefix(rule.Prefix)}.`);
  }
  // The counts are hidden from a token that cannot read the whole prefix.
  const lost =
    rule.OldestIndex || rule.Changes
      ? `${plural(rule.Changes, 'change')}, ${formatBytes(rule.Bytes)}`
      : 'all retained changes (your token cannot count them)';
  return (
    <Confirm
      title="Delete retention rule"
      confirmLabel="Delete rule and history"
      onConfirm={remove}
      onClose={onClose}
    >
      This permanently deletes the history of{' '}
      {rule.Prefix ? <Name name={rule.Prefix} /> : 'all keys'}: <strong>{lost}</strong>. Earlier
      values and deleted keys can no longer be restored. Current keys are not affected.
    </Confirm>
  );
}

export function EnableHistory({ prefix }: { prefix: string }) {
  const [open, setOpen] = useState(false);
  const needsFor = useRuleNeeds();
  const inTeam = useNs() !== DEFAULT_NS;
  return (
    <>
      <Empty
        icon={History}
        tone="info"
        title="Keep a history of changes"
        action={
          needsFor && (
            <Button variant="primary" needs={needsFor(prefix)} onClick={() => setOpen(true)}>
              Enable history
            </Button>
          )
        }
      >
        See who changed what and when, compare versions, roll back mistakes and restore deleted
        keys. Recording starts when you enable it, which requires <code>operator:write</code>
        {inTeam && (
          <>
            , or <code>acl:write</code> in this namespace and <code>key:write</code> on the prefix
          </>
        )}
        .
      </Empty>
      {open && <RuleDialog prefix={prefix} onClose={() => setOpen(false)} />}
    </>
  );
}

/** The rules that cover `prefix` or lie below it. */
export function Rules({ prefix, description }: { prefix: string; description?: string }) {
  const rules = useRules();
  const needsFor = useRuleNeeds();
  const [dialog, setDialog] = useState<{ rule?: Rule; remove?: boolean }>();
  const close = () => setDialog(undefined);
  const data = rules.data?.filter(
    ({ Prefix }) => Prefix.startsWith(prefix) || prefix.startsWith(Prefix),
  );
  const covered = data?.some(({ Prefix }) => prefix.startsWith(Prefix));
  const columns: Column<Rule>[] = [
    {
      header: 'Prefix',
      cell: (r) => (
        <KeyLink name={r.Prefix} href={historyHref(r.Prefix)}>
          {showName(r.Prefix) || 'All keys'}
        </KeyLink>
      ),
    },
    {
      header: 'Retention',
      cell: (r) => `${plural(r.MaxVersions, 'version')}, ${shortDuration(r.MaxAge)}`,
    },
    { header: 'Changes', align: 'right', cell: (r) => formatCount(r.Changes) },
    {
      header: 'Size',
      align: 'right',
      cell: (r) => `${formatBytes(r.Bytes)} of ${formatBytes(r.MaxBytes)}`,
    },
    { header: 'Oldest', optional: true, cell: (r) => <RelativeTime time={r.OldestTime} /> },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (rule) =>
        needsFor &&
        !isAmbiguous(rule.Prefix) && (
          <Can needs={needsFor(rule.Prefix)}>
            <span class="kv-buttons">
              <Button
                variant="ghost"
                small
                icon={Pencil}
                label={`Edit rule for ${describePrefix(rule.Prefix)}`}
                onClick={() => setDialog({ rule })}
              />
              <Button
                variant="ghost"
                small
                icon={Trash2}
                label={`Delete rule for ${describePrefix(rule.Prefix)}`}
                onClick={() => setDialog({ rule, remove: true })}
              />
            </span>
          </Can>
        ),
    },
  ];
  return (
    <Card
      flush
      title="Retention rules"
      description={description ?? 'History is recorded for keys under these prefixes.'}
      actions={
        !!data?.length &&
        !covered &&
        needsFor && (
          <Button small icon={Plus} needs={needsFor(prefix)} onClick={() => setDialog({})}>
            Add rule
          </Button>
        )
      }
    >
      <Async resource={{ ...rules, data }} empty={<EnableHistory prefix={prefix} />}>
        {(rows) => (
          <Table label="Retention rules" columns={columns} rows={rows} rowKey={(r) => r.Prefix} />
        )}
      </Async>
      {dialog?.remove && (
        <DeleteRuleDialog
          rule={data?.find((r) => r.Prefix === dialog.rule!.Prefix) ?? dialog.rule!}
          onClose={close}
        />
      )}
      {dialog && !dialog.remove && (
        <RuleDialog prefix={dialog.rule?.Prefix ?? prefix} rule={dialog.rule} onClose={close} />
      )}
    </Card>
  );
}
