"""Three workers take turns as the leader."""

import asyncio

import konsul


async def worker(client: konsul.AsyncClient, name: str) -> None:
    try:
        async with client.campaign("examples/leader", name) as leadership:
            print(f"{name} leads with token {leadership.fencing_token}")
            for _ in range(3):
                # One step of the leader's work goes here.
                if await leadership.wait_lost(timeout=0.05):
                    break
    except konsul.LockLost:
        print(f"{name} lost the leadership")


async def main() -> None:
    async with konsul.AsyncClient() as client:
        await asyncio.gather(*(worker(client, name) for name in ("a", "b", "c")))


asyncio.run(main())
