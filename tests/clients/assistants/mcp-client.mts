// The same program as mcp_client.py, on the TypeScript client.
import { createInterface } from 'node:readline';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';

const [mode, command, ...args] = process.argv.slice(2) as ['auto' | 'legacy', string, ...string[]];
const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
await client.connect(new StdioClientTransport({ command, args }));
const { tools } = await client.listTools();
console.log(JSON.stringify({ version: client.getNegotiatedProtocolVersion(), tools }));
for await (const line of createInterface(process.stdin)) {
  const result = await client.callTool(JSON.parse(line)).catch(({ code }) => ({ code }));
  console.log(JSON.stringify(result));
}
await client.close();
