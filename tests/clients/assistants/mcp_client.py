"""mcp_client.py MODE COMMAND...: prints the version and tools, then calls a tool for each input line."""

import asyncio
import json
import sys

from mcp import Client, MCPError, StdioServerParameters


async def main(mode: str, command: str, *args: str) -> None:
    async with Client(StdioServerParameters(command=command, args=list(args)), mode=mode) as client:
        listed = (await client.list_tools()).model_dump(by_alias=True)
        print(json.dumps({"version": client.protocol_version, **listed}), flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            try:
                result = (await client.call_tool(**json.loads(line))).model_dump(by_alias=True)
            except MCPError as error:
                result = {"code": error.code}
            print(json.dumps(result), flush=True)


asyncio.run(main(*sys.argv[1:]))
