"""konsulctl apply and config with resources of consul-k8s, namespaces and API gateways."""

import json
import pathlib
import subprocess
import unittest

from apply_support import CHANGES, ApplyTest, entry, resource

TEAM = resource("Namespace", "team")


def consul(kind: str, name: str, spec: str = "") -> str:
    return (
        f"---\napiVersion: consul.hashicorp.com/v1alpha1\nkind: {kind}\n"
        f"metadata: {{name: {name}, namespace: team, uid: 1-2}}\nspec: {{{spec}}}\n"
    )


class ApplyMesh(ApplyTest):
    def config(self, *args: str, code: int = 0) -> str:
        done = self.dc.ctl("config", *args)
        self.assertEqual(done.returncode, code, done.stderr)
        return str(done.stdout + done.stderr)

    def entries(self) -> list[str]:
        return sorted(self.succeeds(self.dc, "config", "list", "-namespace=*").split())

    def assert_export_matches(self, *flags: str) -> None:
        target = pathlib.Path(self.directory, "export")
        self.ctl("export", "-namespace=*", *flags, path=target)
        self.ctl("diff", "-owner=platform", path=target)

    def test_each_consul_kind(self) -> None:
        everyone = "name: '*', namespace: '*'"
        self.write(
            TEAM,
            consul(
                "ServiceRouter", "a", "routes: [{destination: {requestTimeout: 90s}}]"
            ),
            consul(
                "ServiceSplitter",
                "a",
                "splits: [{weight: 99.5}, {weight: .5, serviceSubset: v2}]",
            ),
            consul("ServiceResolver", "a", "subsets: {v2: {onlyPassing: True}}"),
            consul("ServiceDefaults", "a", "protocol: http"),
            consul(
                "ServiceIntentions",
                "x",
                "destination: {name: '*'}, sources: [{name: b, action: deny}]",
            ),
            consul(
                "ServiceIntentions",
                "y",
                f"destination: {{{everyone}}}, sources: [{{{everyone}, action: deny}}]",
            ),
            consul(
                "IngressGateway",
                "in",
                "listeners: [{port: 80, services: [{name: db}]}]",
            ),
            consul(
                "TerminatingGateway",
                "out",
                "services: [{name: db, namespace: default}]",
            ),
            consul(
                "ExportedServices",
                "default",
                "services: [{name: a, consumers: [{peer: p}]}]",
            ),
            consul(
                "JWTProvider",
                "idp",
                "jsonWebKeySet: {remote: {uri: 'https://issuer.test/k'}}",
            ),
            consul(
                "ProxyDefaults", "global", "config: {local_connect_timeout_ms: 5000}"
            ),
            consul("Mesh", "mesh"),
        )
        for flags, in_team in (([], 0), (["-mirror-namespaces"], 7)):
            self.apply(*flags)
            self.assert_writes_nothing(*flags)
            self.assertEqual(len(self.entries()), 12)
            self.assertEqual(sum("/team/" in each for each in self.entries()), in_team)
        self.assertIn("service-intentions/team/*", self.entries())
        self.assert_export_matches()
        self.write(TEAM)
        self.apply()
        self.assertEqual(self.entries(), [])

    def test_mistakes_name_their_place(self) -> None:
        for text, message in (
            (
                consul("PeeringDialer", "a"),
                '3: kind: "PeeringDialer" is not supported; use `konsulctl peer',
            ),
            (consul("ServiceDefault", "a"), "ServiceDefaults, "),
            (
                consul("ServiceDefaults", "a", "protocl: http"),
                "main.yaml:5: spec.protocl: ",
            ),
            (consul("ServiceDefaults", "a", "name: b"), "spec.name: is not a field"),
            (consul("ServiceIntentions", "a"), "must have a name"),
            (
                consul("Mesh", "mesh").replace("hashicorp", "hashicrop"),
                "2: apiVersion: must be consul.",
            ),
            (consul("Mesh", "mesh").replace("spec", "sepc"), "sepc"),
            (consul("Mesh", "mesh") * 2, "is also defined at"),
        ):
            self.write(text)
            self.assert_refused(message)

    def test_warnings_are_shown(self) -> None:
        self.write(entry("service-defaults", "web", EnvoyExtensions=[{"Name": "builtin/ext_authz"}]))
        self.assertIn("EnvoyExtensions[0] has no effect", self.apply())

    def test_one_name_in_two_namespaces(self) -> None:
        shared = entry("service-defaults", "web", Protocol="http")
        self.write(
            TEAM,
            shared,
            entry("service-defaults", "web", Protocol="grpc", namespace="team"),
        )
        self.apply("-partition=default")
        self.assertIn(
            "grpc",
            self.config(
                "read", "-kind=service-defaults", "-name=web", "-namespace=team"
            ),
        )
        file = pathlib.Path(self.directory, "entry.json")
        file.write_text(
            json.dumps({"Kind": "service-resolver", "Name": "web", "Namespace": "team"})
        )
        self.assertIn(
            "differs", self.config("write", "-namespace=default", str(file), code=2)
        )
        self.config("write", str(file))
        self.write(shared)
        self.assertIn("it still has config", self.apply())
        self.assertEqual(
            self.entries(),
            ["service-defaults/default/web", "service-resolver/team/web"],
        )
        self.config("delete", f"-filename={file}")
        self.assertEqual(self.entries(), ["service-defaults/default/web"])

    def test_namespace_flag_moves_no_released_kind(self) -> None:
        self.dc.put("/v1/namespace", {"Name": "team"})
        self.write(
            entry("service-defaults", "a"),
            consul("ServiceDefaults", "a"),
            consul("Mesh", "mesh"),
        )
        self.apply("-namespace=team")
        self.assertEqual(
            self.entries(),
            [
                "mesh/default/mesh",
                "service-defaults/default/a",
                "service-defaults/team/a",
            ],
        )

    def test_gateway_has_no_drift_and_shows_no_key(self) -> None:
        tls = {"Certificates": [{"Kind": "inline-certificate", "Name": "site"}]}
        self.write(
            entry(
                "api-gateway",
                "gw",
                Listeners=[{"Name": "l", "Port": 1, "Protocol": "tcp", "TLS": tls}],
            ),
            entry(
                "tcp-route", "db", Parents=[{"Name": "gw"}], Services=[{"Name": "db"}]
            ),
        )
        output = ""
        for _ in ("create", "update"):
            command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a.test -keyout key -out cert"
            subprocess.run(
                command.split(), cwd=self.directory, check=True, capture_output=True
            )
            key, cert = (
                pathlib.Path(self.directory, name).read_text()
                for name in ("key", "cert")
            )
            self.write(
                entry("inline-certificate", "site", Certificate=cert, PrivateKey=key),
                name="c.yaml",
            )
            output += (
                self.ctl("diff", "-format=json", "-reveal", code=CHANGES) + self.apply()
            )
            self.assert_writes_nothing()
        self.assertIn("(another secret)", output)
        self.assertIn("Conditions", self.config("read", "-kind=tcp-route", "-name=db"))
        output += self.config("rollback", "-kind=inline-certificate", "-name=site", code=1)
        exported = pathlib.Path(self.directory, "all.yaml")
        self.assertIn("-reveal includes it", self.ctl("export", path=exported))
        self.assert_export_matches("-reveal")
        (self.source / "c.yaml").unlink()
        self.assertNotIn(
            "PRIVATE KEY", output + exported.read_text() + self.apply("-format=json")
        )


if __name__ == "__main__":
    unittest.main()
