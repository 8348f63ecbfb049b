import { useState } from 'preact/hooks';
import {
  Button,
  Confirm,
  Form,
  Modal,
  Notice,
  NumberField,
  Select,
  TextField,
} from '../../components';
import { api, apiDuration, href, navigate, need, useAction, useDenial, useFetch } from '../../lib';
import { BASE, Plan, type Run, type Step } from './Run';

type Action = Record<'Action' | 'For' | 'Description', string>;

export function ManualDialog({ policies, onClose }: { policies: string[]; onClose: () => void }) {
  const actions = useFetch<Action[]>(`${BASE}/actions`);
  const [Service, setService] = useState('');
  const [Policy, setPolicy] = useState('');
  const [step, setStep] = useState<Step>({ Action: 'rollback' });
  // The request stays with its plan, since the form can change while the preview loads.
  const [planned, setPlanned] = useState<{ json: object; run: Run }>();
  const preview = useAction(async () => {
    const For = apiDuration(step.For ?? '') || undefined;
    const json = Policy ? { Service, Policy } : { Service, Steps: [{ ...step, For }] };
    setPlanned({ json, run: await api.put<Run>(`${BASE}/preview`, { json }) });
  });
  const denial = useDenial(Service ? need('service:write', Service) : []);

  if (planned) {
    const start = async () => {
      const json = { ...planned.json, Trigger: planned.run.Trigger };
      const { ID } = await api.put<Run>(`${BASE}/start`, { json });
      navigate(href(['remediation', String(ID)]));
    };
    return (
      <Confirm
        title="Start this run"
        confirmLabel="Start"
        onConfirm={start}
        onClose={() => setPlanned(undefined)}
      >
        <div class="stack">
          <Plan run={planned.run} />
          <Notice tone="warning">A manual run is never a dry run. It acts with your token.</Notice>
        </div>
      </Confirm>
    );
  }

  const action = actions.data?.find((a) => a.Action === step.Action);
  const stepFields = (
    <>
      <Select
        label="Action"
        hint={action?.Description}
        error={actions.error?.message}
        options={actions.data?.map((a) => a.Action) ?? [step.Action]}
        value={step.Action}
        onChange={(Action) => setStep({ Action })}
      />
      {step.Action === 'weight' && (
        <NumberField
          label="Weight"
          value={step.Weight ?? 0}
          onChange={(Weight) => setStep({ ...step, Weight })}
        />
      )}
      {step.Action === 'call' && (
        <TextField
          label="Destination"
          value={step.Destination ?? ''}
          onChange={(Destination) => setStep({ ...step, Destination })}
        />
      )}
      {action?.For && (
        <TextField
          label="For"
          placeholder={action.For}
          value={step.For ?? ''}
          onChange={(For) => setStep({ ...step, For })}
        />
      )}
    </>
  );
  return (
    <Modal title="Preview a run" onClose={onClose}>
      <Form onSubmit={preview.run}>
        <TextField label="Service" required value={Service} onChange={setService} />
        <Select
          label="Policy"
          options={[{ value: '', label: 'None: a single action' }, ...policies]}
          value={Policy}
          onChange={setPolicy}
        />
        {!Policy && stepFields}
        {denial && <Notice tone="warning">{denial}</Notice>}
        {preview.error && <Notice tone="critical">{preview.error}</Notice>}
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" busy={preview.busy} disabled={!!denial}>
            Preview
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
