"""Prints each operation of a specification with the responses of its `x-tried` steps, as JSON.

net/api/openapi_test.cc verifies that the server sends exactly these.
"""

import json
import pathlib
import sys

from ruamel.yaml import YAML


def responses(spec, operation):
    for step in operation.get("x-tried", []):
        if "content" in step:  # Its body is not recorded.
            continue
        response = operation["responses"][str(step["status"])]
        if "$ref" in response:
            response = spec["components"]["responses"][response["$ref"].rpartition("/")[2]]
        found = {"Step": step["step"], "Status": step["status"], "Type": "", "Body": "",
                 "Types": list(response.get("content", {}))}
        for kind, media in response.get("content", {}).items():
            if example := media.get("examples", {}).get(step["name"]):
                body = json.dumps(example["value"]) if kind == "application/json" else str(example["value"])
                found |= {"Type": kind, "Body": body}
        yield found


def main():
    yaml = YAML(typ="safe")
    yaml.constructor.add_constructor("tag:yaml.org,2002:timestamp", lambda _, node: node.value)
    spec = yaml.load(pathlib.Path(sys.argv[1]))
    json.dump({operation["operationId"]: list(responses(spec, operation))
               for item in spec["paths"].values()
               for method, operation in item.items() if method != "parameters"}, sys.stdout)


if __name__ == "__main__":
    main()
