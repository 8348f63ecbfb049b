// Shows a key as it changes. The page's server proxies /konsul/ to an agent.
import { Client, text } from '@konsul/sdk';

const form = document.querySelector('form')!;
const output = document.querySelector('output')!;
let client: Client | undefined;

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  void client?.close();
  try {
    client = new Client({ addresses: ['/konsul'], token: form.querySelector('input')!.value });
    for await (const { value } of client.kv.watchKey('example/banner')) {
      output.textContent = value ? text(value.Value) : '(not set)';
    }
  } catch (error) {
    output.textContent = String(error);
  }
});
