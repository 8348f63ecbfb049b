// Scenarios of locks and leader election.
import { KonsulError, LockLost, OutcomeUnknown, text, TxnError, type Client } from '@konsul/sdk';
import { check, equal, increasing, rejects, sleep, until, type Scenarios } from './support.js';

const sessions = async (client: Client) => (await client.session.list()).map((each) => each.ID);

export const locks: Scenarios = {
  async 'lock-exclusion'(t) {
    const addresses = await t.leaderFirst();
    const tokens: bigint[] = [];
    let holders = 0;
    const contend = async (client: Client) => {
      for (let i = 0; i < 3; i++) {
        const lock = await client.lock(t.name, { ttl: 6000 });
        equal(++holders, 1);
        if (tokens.push(lock.fencingToken) === 3) await t.control('kill-leader');
        await sleep(50);
        check(lock.held, 'the lock to be held');
        holders--;
        await lock.unlock();
      }
    };
    await Promise.all([1, 2, 3].map(() => contend(t.client({ addresses }))));

    const client = t.client();
    equal((await client.kv.get(t.name))?.Flags, 0x2ddccbc058a50c18n);
    await client.kv.delete(t.name);
    const lock = (await client.tryLock(t.name))!;
    increasing([...tokens, lock.fencingToken]);
    equal(await client.tryLock(t.name), null);
    await client.kv.put(`${t.name}/data`, 'x');
    await rejects(client.lock(`${t.name}/data`), KonsulError, /not a lock/);
  },

  async 'lock-unknown-outcome'(t) {
    const client = t.proxied();
    await t.fault({ action: 'drop', match: `PUT /v1/kv/${t.name}?acquire` });
    const lock = await client.lock(t.name);
    equal((await client.leader(t.name))?.Session, lock.session);

    const before = await sessions(client);
    const added = async () => (await sessions(client)).filter((id) => !before.includes(id));
    const controller = new AbortController();
    const waiter = rejects(t.client().lock(t.name, controller), RangeError);
    await until("the waiter's session", async () => (await added()).length === 1);
    const [first] = await added();
    await sleep(200);
    controller.abort(new RangeError('cancelled'));
    await waiter;
    equal(await client.session.info(first!), null);

    // A waiter that loses its session starts over.
    const patient = t.client().lock(t.name);
    await until("the waiter's session", async () => (await added()).length === 1);
    await client.session.destroy((await added())[0]!);
    await lock.unlock();
    check((await patient).fencingToken > lock.fencingToken, 'a higher token');
  },

  async 'lock-loss'(t) {
    const other = t.client();
    const isolated = await t.proxied().lock(t.name, { ttl: 2000, lockDelay: 1 });
    await t.fault({ action: 'hang' });
    const next = await other.lock(t.name, { lockDelay: 30_000 });
    check(isolated.signal.reason instanceof LockLost, 'the loss before the next acquisition');
    await t.control('heal');
    await rejects(isolated.txn([]), LockLost, /TTL/);
    await isolated.unlock();

    const Key = `${t.name}/data`;
    equal(
      (await next.txn([{ Verb: 'set', Key, Value: 'x' }])).map((each) => each.Key),
      [Key],
    );
    const failure = await rejects(next.txn([{ Verb: 'check-not-exists', Key }]), TxnError);
    equal([failure.errors[0]?.OpIndex, next.held], [0, true]);
    await other.session.destroy(next.session);
    await until('the loss', () => next.signal.aborted);
    equal(await other.tryLock(t.name), null); // the lock delay

    // With its watch stuck, only the transaction can notice the loss.
    const blind = await t.proxied().lock(`${t.name}/blind`, { ttl: 60_000 });
    await t.fault({ action: 'hang', match: 'GET /v1/kv/' });
    await other.kv.put(blind.key, 'wakes the watch');
    await sleep(300);
    await other.session.destroy(blind.session);
    check(blind.held, 'an unnoticed loss');
    await rejects(blind.txn([{ Verb: 'set', Key, Value: 'y' }]), LockLost);
    equal([text((await other.kv.get(Key))!.Value), blind.held], ['x', false]);
    await t.control('heal');

    // A blocked event loop runs no timer.
    const busy = await other.lock(`${t.name}/busy`, { ttl: 1000 });
    for (const end = performance.now() + 1000; performance.now() < end;);
    equal(busy.held, false);
  },

  async 'replayed-lock'(t) {
    const { kv, session } = t.proxied({ exactlyOnce: true, retryFor: 0 });
    const lock = { Verb: 'lock', Key: t.name, Session: await session.create({ TTL: '1m' }) };
    const unlock = { ...lock, Verb: 'unlock' };
    await t.fault({ action: 'drop', match: 'PUT', count: 1 });
    const first = (await kv.txn([lock]))[0]!;
    equal(first.ModifyIndex, (await kv.get(t.name))?.ModifyIndex);
    const KV = { Key: t.name, CreateIndex: Number(first.CreateIndex), LockIndex: 1 };
    const body = JSON.stringify({ Results: [{ KV }] });
    for (const change of [unlock, lock]) {
      await kv.txn([change]);
      await t.fault({ action: 'respond', match: 'PUT', count: 1, status: 200, body });
      await rejects(kv.txn([lock]), LockLost);
    }
    await kv.txn([lock, unlock]);
    await t.fault({
      action: 'respond',
      match: 'PUT /v1/txn?consistent',
      body: 'No cluster leader',
    });
    await rejects(kv.txn([lock]), OutcomeUnknown);
  },

  async election(t) {
    const addresses = await t.leaderFirst();
    const [a, b] = [t.client({ addresses }), t.client({ addresses })];
    const options = { ttl: 3000, lockDelay: 60_000 };
    equal(await a.leader(t.name), null);
    const first = await a.campaign(t.name, 'a', options);
    const waiting = b.campaign(t.name, 'b', options);
    await t.control('kill-leader');
    await sleep(4500);
    equal([first.held, text((await b.leader(t.name))!.Value)], [true, 'a']);

    const start = performance.now();
    await Promise.all([first.unlock(), first.unlock()]);
    const second = await waiting;
    check(performance.now() - start < 30_000, 'no lock delay');
    check(first.signal.aborted && second.fencingToken > first.fencingToken, 'a higher token');
    equal(text((await a.leader(t.name))!.Value), 'b');
    await b.close();
    equal([await a.leader(t.name), await a.session.info(second.session)], [null, null]);
  },
};
