"""The ldap auth method against a real slapd."""

import concurrent.futures
import json
import os
import pathlib
import shutil
import socket
import time
import unittest

from acl_support import AclTest, Client
from harness import Api, Reply, wait_until
from ldap_support import (BASE, GROUPS, PASSWORD, PEOPLE, SERVICE, SERVICE_PASSWORD, SIZE_LIMIT, Slapd,
                          certificate, entry, group, group_dn, user, user_dn)
from secured import OpensslAuthority, read

WATCHED = ("dev", "staff", "all", "ops", "many-0", "many-64")
REFUSED = "Permission denied: invalid user name or password"


class LdapTest(AclTest):
    """alice is in dev, which is in staff, which is in all, which is in dev. bob is in ops."""

    def setUp(self) -> None:
        super().setUp()
        self.server = self.secured(log_level="trace", audit={"path": f"{self.directory}/audit.json"})
        self.slapd = Slapd(self.directory, f"{self.servers.subnet}.50", f"{self.servers.subnet}.51")
        self.slapd.start()
        self.addCleanup(self.slapd.stop)
        self.slapd.populate()
        self.slapd.apply(user("alice", mail="alice@example.org", ou=["b", "a"]), user("bob"), user("carol"),
                         group("dev", user_dn("alice")), group("staff", group_dn("dev")),
                         group("all", group_dn("staff")), group("ops", user_dn("bob")))
        self.slapd.modify(group_dn("dev"), "add", "member", group_dn("all"))
        self.configure()
        self.bind("user-${value.username}")
        for name in WATCHED:
            self.bind(name, f'"{name}" in list.groups')

    def method(self, **config: object) -> dict:
        return {"Name": "corp", "Type": "ldap", "Config": {
            "URLs": [self.slapd.ldaps], "CACert": self.slapd.ca, "BindDN": SERVICE,
            "BindPassword": SERVICE_PASSWORD, "UserBaseDN": PEOPLE, "GroupBaseDN": GROUPS, "PageSize": 10,
            "Timeout": "30s", **config}}

    def configure(self, **config: object) -> None:
        self.root.put("/v1/acl/auth-method", self.method(**config))

    def bind(self, name: str, selector: str = "") -> None:
        self.root.put("/v1/acl/binding-rule", {"AuthMethod": "corp", "BindType": "service", "BindName": name,
                                               "Selector": selector})

    def login(self, name: str, password: str | None = PASSWORD, method: str = "corp") -> Reply:
        api = Api(self.server.host)
        try:
            return api.request("POST", "/v1/acl/login",
                               json.dumps({"AuthMethod": method, "Username": name, "Password": password}))
        finally:
            api.close()

    def granted(self, name: str) -> set[str]:
        return {each["ServiceName"] for each in self.login(name).json()["ServiceIdentities"]}

    def assert_fails(self, reply: Reply, status: int, text: str) -> None:
        self.assertEqual(reply.status, status, reply.body)
        self.assertIn(text, reply.body.decode())

    def silent_server(self) -> tuple[socket.socket, str]:
        listener = socket.create_server((self.slapd.host, 0), backlog=200)
        self.addCleanup(listener.close)
        return listener, f"ldaps://{self.slapd.host}:{listener.getsockname()[1]}"


class Logins(LdapTest):
    def test_nested_groups_with_a_cycle_and_a_depth_limit(self) -> None:
        for search in ("member", "memberOf"):
            for depth, groups in ((1, {"dev"}), (2, {"dev", "staff"}), (32, {"dev", "staff", "all"})):
                self.configure(GroupSearch=search, MaxGroupDepth=depth)
                self.assertEqual(self.granted("alice"), {"user-alice", *groups}, (search, depth))
            self.assertEqual(self.granted("carol"), {"user-carol"})
        self.assertIn(f'SRCH base="{group_dn("staff")}" scope=0', self.slapd.log())

    def test_groups_outside_the_base_do_not_count(self) -> None:
        self.slapd.apply(entry(f"cn=ops,{PEOPLE}", objectClass="groupOfNames", member=user_dn("carol")))
        for search in ("member", "memberOf"):
            self.configure(GroupSearch=search)
            self.assertEqual(self.granted("carol"), {"user-carol"})

    def test_posix_groups_and_no_groups(self) -> None:
        self.slapd.apply(user("Dave"), entry(f"gidNumber=1,{GROUPS}", objectClass="posixGroup", cn="ops",
                                             memberUid="Dave"))
        self.configure(GroupSearch="memberUid")
        self.assertEqual(self.granted("dave"), {"user-dave", "ops"})
        self.assertEqual(self.granted("bob"), {"user-bob"})
        self.configure(GroupBaseDN="")
        self.assertEqual(self.granted("alice"), {"user-alice"})

    def test_more_groups_than_the_size_limit(self) -> None:
        self.slapd.apply(*(group(f"many-{i}", user_dn("carol")) for i in range(3 * SIZE_LIMIT + 5)))
        self.slapd.modify(group_dn("ops"), "add", "member", group_dn("many-64"))
        self.assertEqual(self.granted("carol"), {"user-carol", "many-0", "many-64", "ops"})
        self.configure(BindDN=f"cn=limited,{BASE}")
        self.assert_fails(self.login("carol"), 500, "Size limit exceeded")
        self.configure(PageSize=SIZE_LIMIT + 1)
        self.assert_fails(self.login("carol"), 500, "limit exceeded")
        self.configure()
        self.slapd.apply(*(group(f"more-{i}", user_dn("carol")) for i in range(1000)))
        self.assert_fails(self.login("carol"), 500, "more than 1024 groups")

    def test_names_are_canonical_and_attributes_become_claims(self) -> None:
        self.configure(UserAttributes=["uid", "mail"], ClaimMappings={"MAIL": "mail", "title": "title"},
                       ListClaimMappings={"ou": "units"})
        self.bind("mapped", 'value.mail == "alice@example.org" and value.title == "" and "b" in list.units')
        self.bind("exact", 'value.username == "alice"')
        for name in ("alice", "Alice ", " ALICE", "Alice@Example.org", "ａlice"):
            self.assertLessEqual({"user-alice", "mapped", "exact"}, self.granted(name), name)
        self.assertEqual(self.granted("bob"), {"user-bob", "ops"})
        self.slapd.apply(user("nameless", uid=[], mail="nameless@example.org"))
        self.assert_fails(self.login("nameless@example.org"), 403, REFUSED)

    def test_filter_characters_in_a_dn_stay_text(self) -> None:
        name = r"Doe\, J (ext) *"
        self.slapd.apply(user(name, uid="doe"))
        self.slapd.modify(group_dn("ops"), "add", "member", user_dn(name))
        self.assertEqual(self.granted("doe"), {"user-doe", "ops"})

    def test_bad_credentials(self) -> None:
        self.slapd.apply(user("twin-1", uid="twin"), user("twin-2", uid="twin"),
                         user("impostor", uid=["bob", "zed"]))
        for name, password in (("alice", "wrong"), ("nobody", PASSWORD), ("twin", PASSWORD),
                               ("zed", PASSWORD), ("alice", " "), ("alice", PASSWORD + " "),
                               ("a=b,c&|!", PASSWORD)):
            reply = self.login(name, password)
            self.assertEqual((reply.status, reply.body.decode()), (403, REFUSED), name)
        connections = self.slapd.log().count("ACCEPT")
        for password in ("", None, "\0", PASSWORD + "\0", "x" * 1025):
            self.assert_fails(self.login("alice", password), 400, "Password must")
        for name in ("", " ", "*", "al*", "alice)(uid=*", r"\61lice", "alice\0", "a\nb", "x" * 257):
            self.assert_fails(self.login(name), 400, "Username must")
        self.assertEqual(self.slapd.log().count("ACCEPT"), connections)
        reply = Client(self.server).request("POST", "/v1/acl/login",
                                            {"AuthMethod": "corp", "BearerToken": "x"})
        self.assert_fails(reply, 400, "does not accept bearer tokens")

    def test_active_directory_preset(self) -> None:
        def account(name: str, **more: str | list[str]) -> str:
            return user(name, sAMAccountName=name.upper(), userPrincipalName=f"{name}@example.org", **more)

        self.slapd.apply(account("eve", userAccountControl="512", accountExpires=str(2**63 - 1)),
                         account("off", userAccountControl="514"),
                         account("old", accountExpires="132000000000000000"),
                         account("host", objectClass=["inetOrgPerson", "user", "computer"]),
                         entry(f"ou=zones,{PEOPLE}", objectClass=["referral", "extensibleObject"],
                               ref=f"ldap://{self.slapd.other_host}:1389/{BASE}"))
        self.slapd.modify(group_dn("staff"), "add", "member", user_dn("eve"))
        self.configure(Preset="active-directory", GroupSearch="memberOf")
        for name in ("eve", "EVE@example.org"):
            self.assertEqual(self.granted(name), {"user-eve", "staff", "all", "dev"})
        for name in ("off", "old", "host"):
            self.assert_fails(self.login(name), 403, REFUSED)
        self.assertNotIn(f"(IP={self.slapd.other_host}:", self.slapd.log())
        self.configure(Preset="active-directory")
        self.assertEqual(self.granted("eve"), {"user-eve", "staff", "all", "dev"})
        # slapd lacks LDAP_MATCHING_RULE_IN_CHAIN, and returns no entries without an error.
        self.configure(Preset="active-directory", GroupSearch="in-chain")
        self.assert_fails(self.login("eve"), 500, "GroupSearch")
        self.configure()
        self.assert_fails(self.login("alice"), 500, "referral")

    def test_a_group_in_a_child_domain(self) -> None:
        child = f"dc=child,{GROUPS}"
        self.slapd.apply(entry(child, objectClass=["referral", "extensibleObject"],
                               ref=f"ldap://{self.slapd.other_host}:1389/{child}"))
        self.slapd.load(user("eve", memberOf=[f"cn=far,{child}", group_dn("ops")]))
        self.configure(GroupSearch="memberOf", IgnoreReferrals=True)
        self.assertEqual(self.granted("eve"), {"user-eve", "ops"})
        self.configure(GroupSearch="memberOf")
        self.assert_fails(self.login("eve"), 500, "IgnoreReferrals")
        self.configure(UserBaseDN=child, IgnoreReferrals=True)
        self.assert_fails(self.login("bob"), 500, "Referral")

    def test_expired_intermediate_in_the_ca_certificates(self) -> None:
        authority = OpensslAuthority(self.directory)
        pair, expired = authority.issue("server", self.slapd.host), authority.expired_copies()
        self.slapd.stop()
        shutil.copy(pair.cert, self.slapd.home / "server.crt")
        shutil.copy(pair.key, self.slapd.home / "server.key")
        self.slapd.start()
        self.configure(CACert="".join(expired) + read(authority.file))
        self.assertIn("ops", self.granted("bob"))
        self.configure(CACert="".join(expired))
        self.assert_fails(self.login("bob"), 500, "TLS")

    def test_tls(self) -> None:
        other_ca = certificate(f"{self.directory}/other")
        # The agent's environment must not turn verification off.
        self.server.stop()
        self.server.start(env={**os.environ, "LDAPTLS_REQCERT": "never",
                               "LDAPTLS_CACERT": f"{self.slapd.home}/ca.crt",
                               "SSL_CERT_FILE": f"{self.directory}/other.crt"})
        wait_until("a leader", self.server.api.leader)
        for url in (self.slapd.ldap, self.slapd.ldaps):
            binds = self.slapd.log().count(" BIND ")
            wrong_host = url.replace(self.slapd.host, self.slapd.other_host)
            for config in ({"CACert": other_ca}, {"CACert": ""}, {"URLs": [wrong_host]}):
                self.configure(**{"URLs": [url], **config})
                self.assert_fails(self.login("bob"), 500, "TLS")
            self.assertEqual(self.slapd.log().count(" BIND "), binds)
            self.configure(URLs=[url])
            self.assertIn("ops", self.granted("bob"))
        cleartext = f'dn="{user_dn("bob")}" mech=SIMPLE bind_ssf=0 ssf=0'
        self.assertNotIn(cleartext, self.slapd.log())
        self.configure(URLs=[self.slapd.ldap], InsecureNoTLS=True, CACert="")
        self.assertIn("ops", self.granted("bob"))
        self.assertIn(cleartext, self.slapd.log())
        self.server.stop()
        self.server.start(env={**os.environ, "SSL_CERT_FILE": f"{self.slapd.home}/ca.crt"})
        wait_until("a leader", self.server.api.leader)
        self.configure(CACert="")
        self.assertIn("ops", self.granted("bob"))

    def test_failover(self) -> None:
        closed, silent = f"ldaps://{self.slapd.host}:1", self.silent_server()[1]
        self.configure(URLs=[closed, silent, self.slapd.ldaps], Timeout="3s")
        self.assertIn("ops", self.granted("bob"))
        self.configure(URLs=[closed, silent], Timeout="500ms")
        self.assert_fails(self.login("bob"), 500, f"{silent}: no response within 500ms")
        self.configure(URLs=[self.slapd.ldaps, self.slapd.ldap])
        self.assert_fails(self.login("carol", "wrong"), 403, REFUSED)
        self.assertEqual(self.slapd.log().count(f'BIND dn="{user_dn("carol")}"'), 1)

    def test_invalid_configuration(self) -> None:
        for key, values in {
                "URLs": ([], ["ldapi:///"], ["ldap://"], ["ldap://:389"], ["ldap://a ldap://b"],
                         ["ldap://a"] * 9),
                "UserBaseDN": [""], "BindPassword": [""], "CACert": ["x"], "Preset": ["x"],
                "GroupSearch": ["x"], "UserFilter": ["a=b", "(a=b))(|(c=d)", "(a=b)(c=d)", "((a=b)", "("],
                "MaxGroupDepth": [33], "PageSize": [10_001], "Timeout": ["0s"], "SyncInterval": ["1ms"],
                "Typo": [1]}.items():
            for value in values:
                reply = self.root.request("PUT", "/v1/acl/auth-method", self.method(**{key: value}))
                self.assert_fails(reply, 500, key)
        for config in ({"UserAttributes": ["uid=*)(cn"]}, {"ClaimMappings": {"cn": "username"}}):
            self.assert_fails(self.root.request("PUT", "/v1/acl/auth-method", self.method(**config)),
                              500, "Invalid Auth Method")

    def test_secrets_are_not_shown(self) -> None:
        self.granted("alice")
        self.login(PASSWORD, "wrong")
        shown = self.client(self.server, acl="read").request("GET", "/v1/acl/auth-method/corp").body.decode()
        self.assertIn(PEOPLE, shown)
        self.server.stop()
        for text in (shown, self.server.log(), pathlib.Path(self.directory, "audit.json").read_text()):
            self.assertNotIn(PASSWORD, text)
            self.assertNotIn(SERVICE_PASSWORD, text)

    def test_konsulctl_through_a_client_agent(self) -> None:
        agent = self.secured_agent()
        self.succeeds(Client(agent), "login", "-method=corp", "-username=bob", "-password-file=-",
                      "-token-sink-file=token", stdin=PASSWORD + "\n")
        token = Client(agent, pathlib.Path(agent.directory, "token").read_text().strip())
        self.assertEqual(token.get("/v1/acl/token/self")["User"], "bob")

    def test_missing_program(self) -> None:
        self.server.stop()
        self.server.program = shutil.copy(self.server.program, self.directory)
        self.start_single(self.server)
        self.assert_fails(self.login("alice"), 500, "need the program konsul-identity")

    def test_a_flood_of_logins_starts_few_processes(self) -> None:
        listener, url = self.silent_server()
        self.configure(URLs=[url])
        self.root.put("/v1/acl/auth-method", self.method() | {"Name": "other"})
        self.root.put("/v1/acl/binding-rule", {"AuthMethod": "other", "BindType": "service", "BindName": "a"})
        with concurrent.futures.ThreadPoolExecutor(140) as pool:
            logins = [pool.submit(self.login, "bob") for _ in range(140)]
            self.assert_fails(next(concurrent.futures.as_completed(logins)).result(), 429, "too many")
            listener.settimeout(30)
            connections = [listener.accept()[0] for _ in range(8)]
            listener.settimeout(0.5)
            self.assertRaises(TimeoutError, listener.accept)
            self.assertEqual(self.login("bob", method="other").status, 200, "another method is not held up")
            for each in (listener, *connections):
                each.close()
        self.configure()
        self.assertIn("ops", self.granted("bob"))


class Sync(LdapTest):
    def setUp(self) -> None:
        super().setUp()
        policy = self.root.policy('key_prefix "" { policy = "write" }')
        role = self.root.put("/v1/acl/role", {"Name": "writer", "Policies": [{"ID": policy["ID"]}]})
        self.root.put("/v1/acl/assignment",
                      {"Role": {"ID": role["ID"]}, "AuthMethod": "corp", "Group": "staff"})
        self.alice = Client(self.server, self.login("alice").json()["SecretID"])

    def writes(self) -> bool:
        return self.alice.status("PUT", "/v1/kv/a") == 200

    def sync(self) -> dict:
        return self.root.put("/v1/acl/sync/corp")

    def test_removal_from_a_group_removes_access_in_the_background(self) -> None:
        self.configure(SyncInterval="1s")
        self.assertTrue(self.writes())
        self.slapd.modify(group_dn("dev"), "delete", "member", user_dn("alice"))
        begin = time.monotonic()
        wait_until("alice to lose access", lambda: not self.writes())
        self.assert_faster(time.monotonic() - begin, 3)
        self.slapd.modify(group_dn("staff"), "add", "member", user_dn("alice"))
        self.alice = Client(self.server, self.login("alice").json()["SecretID"])
        self.assertTrue(self.writes())

    def test_a_binding_rule_does_not_outlive_the_group(self) -> None:
        check = [{"Resource": "service", "Segment": "dev", "Access": "write"}]
        self.assertTrue(self.alice.call("POST", "/v1/internal/acl/authorize", check)[0]["Allow"])
        self.slapd.modify(group_dn("dev"), "delete", "member", user_dn("alice"))
        self.sync()
        reply = self.alice.request("POST", "/v1/internal/acl/authorize", check)
        self.assertTrue(reply.status == 403 or not reply.json()[0]["Allow"], reply.body)

    def test_deleted_and_disabled_users_lose_their_tokens(self) -> None:
        bob, carol = (Client(self.server, self.login(name).json()["SecretID"]) for name in ("bob", "carol"))
        self.sync()  # The leader's own first sync could otherwise take one of the changes.
        self.slapd.apply(f"dn: {user_dn('bob')}\nchangetype: delete\n\n")
        self.slapd.modify(user_dn("carol"), "add", "userAccountControl", "514")
        self.assertEqual(self.sync()["Removed"], 2)
        for client in (bob, carol):
            self.assertEqual(client.status("GET", "/v1/acl/token/self"), 403)
        self.assertTrue(self.writes())

    def test_an_error_for_one_user_does_not_keep_another(self) -> None:
        bob = Client(self.server, self.login("bob").json()["SecretID"])
        self.slapd.apply(f"dn: {user_dn('bob')}\nchangetype: delete\n\n")
        self.configure(GroupFilter="(objectClass=typo)")  # an error for alice only
        self.assertIn("no group", self.sync()["Error"])
        self.assertEqual(bob.status("GET", "/v1/acl/token/self"), 403)
        self.assertTrue(self.writes())

    def test_more_users_than_a_batch(self) -> None:
        names = [f"u{i}" for i in range(70)]
        self.slapd.apply(*map(user, names))
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            self.assertEqual({reply.status for reply in pool.map(self.login, names)}, {200})
        self.sync()  # A new leader's own first sync could otherwise take some of the changes.
        self.slapd.apply(group("new", *map(user_dn, names[::2])))
        self.configure(URLs=[f"ldaps://{self.slapd.host}:1", self.slapd.ldaps])
        result = self.sync()
        self.assertEqual([result[key] for key in ("Users", "Changed", "Removed")], [71, 35, 0])
        self.assertEqual({each["Name"] for each in self.root.get("/v1/acl/users?group=new")}, set(names[::2]))

    def test_an_unusable_directory_fails_logins_and_keeps_groups(self) -> None:
        def check(text: str) -> None:
            self.assert_fails(self.login("alice"), 500, text)
            self.assertIn(text, self.sync()["Error"])
            self.assertTrue(self.writes(), text)

        for text, config in (
                ("refuses BindDN", {"BindPassword": "wrong"}),
                ("No such object", {"UserBaseDN": f"ou=typo,{BASE}"}),
                ("No such object", {"GroupBaseDN": f"ou=typo,{BASE}"}),
                ("Insufficient access", {"BindDN": "", "BindPassword": ""}),
                ("uid is not visible", {"BindDN": f"cn=no-names,{BASE}"}),
                ("typo is not visible", {"UserAttributes": ["typo"]}),
                ("no group", {"BindDN": f"cn=no-members,{BASE}"}),
                ("no group", {"GroupMemberAttribute": "typo"}),
                ("no group", {"GroupFilter": "(objectClass=typo)"}),
                ("GroupNameAttribute", {"GroupNameAttribute": "typo"}),
                ("Bad search filter", {"UserFilter": "(typo)"})):
            self.configure(**config)
            check(text)
        self.configure()
        self.slapd.stop()
        check("Can't contact LDAP server")
        self.slapd.start()
        self.assertFalse(self.sync().get("Error"))


if __name__ == "__main__":
    unittest.main()
