"""A gateway as it runs in a pod: a bundle of documents, and a stage that changes as the kubelet changes a mounted Secret."""

import http.client
import json
import re
import subprocess

from support.world import CLAIMS, PATIENCE, openssl, proc_read, wait

FILES = ("conf", "revision", "candidate", "candidate.revision", "documents.sha256", "new-issuers")


def jwt(*issuers):
    return {
        "name": "default-security-jwt",
        "type": "JWT",
        "issuers": [{"issuer": CLAIMS["iss"], "audience": CLAIMS["aud"]} | i for i in issuers],
    }


class Pod:
    def __init__(self, world, document, conf=None, **environment):
        self.gateway = world.gateway("{}", GATEWAY_REVISION_HEADER="1", GATEWAY_CLIENT_BUDGET="0", **environment)
        folder, self.toolkit = self.gateway.folder, world.build / "bin/toolkit"
        self.stage, self.n_mounts, self.files = folder / "stage", 0, {}
        self.base = {"version": 2, "securities": [jwt({"keys": [{"pem": world.tokens.pem}]})]} | (conf or {})
        self.stage.mkdir()
        for name in FILES:
            (self.stage / name).symlink_to(f"..data/{name}")
        self.mount({"conf": json.dumps(self.base), "revision": "first"})
        (folder / "swagger").mkdir()
        (folder / "swagger/api.json").write_text(json.dumps(document))
        subprocess.run(
            [self.toolkit, "bundle", "--swagger", folder / "swagger", "--out", folder],
            check=True,
            capture_output=True,
        )
        self.gateway.environment.update(
            GATEWAY_CONTRACT=str(folder / "none"),
            GATEWAY_BUNDLE=str(folder / "documents.jsonl"),
            GATEWAY_STAGE_DIR=str(self.stage),
        )

    def mount(self, changes):
        self.files |= changes
        self.n_mounts += 1
        data = self.stage / f"..{self.n_mounts}"
        data.mkdir()
        for name, text in self.files.items():
            if text:
                (data / name).write_text(text)
        (self.stage / "..new").symlink_to(data.name)
        (self.stage / "..new").rename(self.stage / "..data")

    def report(self):
        c = http.client.HTTPConnection("127.0.0.1", self.gateway.metrics, timeout=PATIENCE)
        c.request("GET", "/stage")
        return json.loads(c.getresponse().read())

    def serves(self, name):
        wait(f"revision {name}", lambda: self.report().get("revision") == name)

    def offer(self, **conf):
        """Mounts a candidate: the first stage with these members. Returns its name."""
        name = f"edit-{self.n_mounts}"
        self.mount({"candidate": json.dumps(self.base | conf), "candidate.revision": name})
        return name

    def edit_errors(self, **conf):
        """Returns the errors for which the operator would refuse this edit. A gateway loads more than that."""
        folder = self.gateway.folder
        (folder / "edit.json").write_text(json.dumps(self.base | conf))
        inputs = ["--swagger", folder / "swagger", "--conf", folder / "edit.json", "--out", folder / "compiled"]
        done = subprocess.run([self.toolkit, "compile", *inputs], capture_output=True, text=True, check=False)
        assert done.returncode in (0, 1), done
        return done.stderr if done.returncode else ""

    def refusal(self, name):
        """Waits until the revision is served or refused. None: it is served."""

        def decided():
            report = self.report()
            return name in (report.get("revision"), report.get("refused", {}).get("revision")) and report

        return wait(f"a decision about {name}", decided).get("refused")

    def edit(self, **conf):
        """As api-svc: a candidate that is served becomes the accepted stage."""
        name = self.offer(**conf)
        refusal = self.refusal(name)
        assert not refusal, refusal
        self.mount({"conf": self.files["candidate"], "revision": name, "candidate": None, "candidate.revision": None})
        return name

    def memory_mib(self):
        """Of all its processes; a shared page counts once."""
        pids = [
            self.gateway.process.pid,
            (self.gateway.folder / "run/nginx.pid").read_text().strip(),
            *self.gateway.nginx_children(),
        ]
        return (
            sum(int(kib) for pid in pids for kib in re.findall(r"^Pss: +(\d+)", proc_read(pid, "smaps_rollup"), re.M))
            / 1024
        )


def renew(folder, name):
    """A key and certificate of that name, in the place of what is there, as Kubernetes does it: by a link to a folder."""
    fresh = folder / f"..{name}"
    fresh.mkdir(parents=True)
    openssl(
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        f"/CN={name}",
        "-addext",
        f"subjectAltName=DNS:{name}",
        "-days",
        "2",
        "-keyout",
        fresh / "tls.key",
        "-out",
        fresh / "tls.crt",
    )
    link = folder / "..data_tmp"
    link.symlink_to(fresh.name)
    link.rename(folder / "..data")
    for file in ("tls.key", "tls.crt"):
        if not (folder / file).is_symlink():
            (folder / file).symlink_to(f"..data/{file}")
    return (fresh / "tls.crt").read_text().split()
