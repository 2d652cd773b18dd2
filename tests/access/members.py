"""Runs each API as a member of its namespace's SharedGateway, beside a twin.

The twin has the same titles, operations and Securities, but it is hidden from the portal, so nobody subscribes to it.
"""

import gzip
from copy import copy

from cluster import Cluster, portal_variables, require_ready
from history import History
from model import DEFAULTS, Entry

GATEWAY = "shared"


def twin_of(api):
    return f"{api}-twin"


def files_of(member, files):
    return {
        name.removeprefix(f"{member}_"): content for name, content in files.items() if name.startswith(f"{member}_")
    }


class SharedCluster(Cluster):
    def base_path(self, api, document):
        """Prefixes the API's name, because the base paths of members must not overlap."""
        return f"/{api.split('/')[1]}{document.path}"

    def deploy(self, api, manifest):
        self.apply("SharedGateway", api.split("/")[0], GATEWAY, spec={"replicas": 1})
        self.apply_api(twin_of(api), manifest, sharedGateway=GATEWAY)
        self.apply_api(api, manifest, sharedGateway=GATEWAY)
        self.roll_out(api)

    def apply_rollback(self, api, newest, digest):
        self.apply_api(
            twin_of(api),
            newest,
            sharedGateway=GATEWAY,
            rollbackTo=self.history(twin_of(api))[self.history(api).index(digest)],
        )
        self.apply_api(api, newest, sharedGateway=GATEWAY, rollbackTo=digest)

    def delete(self, api):
        self.delete_api(api)
        self.delete_api(twin_of(api))
        self.update_gateway(api.split("/")[0])

    def roll_out(self, api):
        namespace, name = api.split("/")

        def advance():
            self.installation.reconcile("API", namespace, twin_of(name))
            self.update_gateway(namespace)
            for member in (name, twin_of(name)):
                self.finish_build(namespace, member)
            for member in (name, twin_of(name)):
                require_ready(self.installation.get("API", namespace, member))

        self.installation.reconcile_until("API", namespace, name, advance)

    def refresh(self, api):
        for member in (api, twin_of(api)):
            self.installation.reconcile("API", *member.split("/"))
        self.update_gateway(api.split("/")[0])

    def call(self, api, paths, callers):
        namespace = api.split("/")[0]
        return self.installation.call_members(
            [member for member in self.pods if member.startswith(f"{namespace}/")], paths, callers
        )

    def update_gateway(self, namespace):
        """Reconciles the SharedGateway, lets its pod load the packs, and stores the pod's reports for api-svc."""
        self.installation.reconcile("SharedGateway", namespace, GATEWAY)
        self.finish_deployment(namespace, GATEWAY)
        template = self.installation.get("Deployment", namespace, GATEWAY)["spec"]["template"]
        revisions = self.load_members(namespace, template["spec"])
        if not self.installation.get("Pod", namespace, GATEWAY):
            metadata = template["metadata"] | {"namespace": namespace, "name": GATEWAY}
            self.installation.put(template | {"apiVersion": "v1", "kind": "Pod", "metadata": metadata})
        status = {"podIP": "192.0.2.1", "conditions": [{"type": "Ready", "status": "True"}], "revisions": revisions}
        self.installation.put_status(self.installation.get("Pod", namespace, GATEWAY) | {"status": status})

    def load_members(self, namespace, spec):
        """Loads exactly the members that the packs have, and returns the revision of each."""
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        releases, access = (self.volume_bytes(namespace, volumes[name]) for name in ("members", "credentials"))
        revisions = {}
        for member in sorted({name.split("_")[0] for name in releases if name.endswith(("_conf", "_candidate"))}):
            files = files_of(member, releases)
            prefix = "candidate." if "candidate" in files else ""
            revisions[member] = files[f"{prefix}revision"].decode()
            self.start_gateway(
                f"{namespace}/{member}",
                {
                    "bundle": gzip.decompress(files["bundle." + files[f"{prefix}documents.sha256"].decode()]).decode(),
                    "stage": (files.get("candidate") or files["conf"]).decode(),
                    "credentials": {
                        name: content.decode()
                        for name, content in (files_of("", access) | files_of(member, access)).items()
                    },
                    "variables": portal_variables(spec) | {"API_NAME": member},
                },
            )
        for api in list(self.pods):
            if api.startswith(f"{namespace}/") and api.split("/")[1] not in revisions:
                self.stop_gateway(api)
        return revisions


class MemberHistory(History):
    cluster_class = SharedCluster

    def compare_calls(self, api, credentials):
        """Calls the twin right after the API, so that anything cached for the API could admit the caller there."""
        super().compare_calls(api, credentials)
        model = copy(self.model)
        model.manifests = {twin_of(api): self.model.manifests[api]}
        model.entries = [
            Entry(entry.document, DEFAULTS, twin_of(api), is_running=True) for entry in self.model.running(api)
        ]
        self.compare_calls_with(model, twin_of(api), credentials)
