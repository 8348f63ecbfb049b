"""Updates a counter with compare-and-set, and follows it with a watch."""

import konsul

with konsul.Client() as client:
    client.kv.put("examples/counter", "0")
    for event in client.kv.watch_key("examples/counter"):
        if event.value is None:
            break
        count = int(event.value.value)
        print(f"counter is {count}")
        if count >= 3:
            break
        try:
            client.kv.cas("examples/counter", str(count + 1), event.value.modify_index)
        except konsul.OutcomeUnknown:
            print("the write may or may not have been applied")
            break
