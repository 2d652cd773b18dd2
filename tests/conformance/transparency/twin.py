"""Runs each API as a member of a shared gateway, with the same expectations as in a dedicated one.

The member's twin has the same title, operations, and names of limits and Securities, but other keys and another backend.
"""

import asyncio

from support.shared import SharedPod
from support.twins import other_pem
from support.world import CLAIMS, basic, get

from .check import PLENTY, Run, securities_of, users_with
from .features import Api

# A twin admits one call before its member's calls and one after them, unless those count for it too.
TWO = PLENTY | {"count": 2}
TWIN_POLICIES = {
    "resourcePolicies": [{"plenty": TWO}],
    "subscriptionPolicies": [{"Default": TWO}, {"Unauthenticated": TWO}],
}


def twin_document(api):
    kept = {
        key: value for key, value in api.document().items() if key in ("info", "x-apim-security", "x-apim-rate-limits")
    }
    return (
        Api(()).document()
        | kept
        | {
            "x-wso2-basePath": f"{api.base_path}-twin",
            "x-wso2-production-endpoints": {"urls": ["http://127.0.0.1:@BACKEND@"]},
        }
    )


class MemberRun(Run):
    def __init__(self, world):
        super().__init__(world)
        self.twin_conf = {"securities": securities_of(other_pem(world)), "policies": TWIN_POLICIES}
        self.twin_token = world.tokens.sign(CLAIMS | {"sub": "ann"}, key=world.tokens.other)

    def start_gateway(self, apis):
        pod = SharedPod(self.world, **self.environment(apis[0]))
        securities = {"securities": securities_of(self.world.tokens.pem)}
        for i, api in enumerate(apis):
            pod.put(
                f"api-{i}",
                {"api.json": self.encode(api.document())},
                self.conf(api) | securities,
                {"users": users_with("secret")},
            )
            pod.put(f"twin-{i}", twin_document(api), self.twin_conf, {"users": users_with("other")})
        pod.mount()
        return pod.gateway.start()

    async def check_api(self, gateway, api, cases):
        await asyncio.to_thread(self.check_twin, gateway, api)
        await super().check_api(gateway, api, cases)
        await asyncio.to_thread(self.check_twin, gateway, api)

    def check_twin(self, gateway, api):
        """The twin must accept its own credential, and refuse the member's."""
        logins = (
            [basic("ann", "other"), basic("ann", "secret")]
            if api.has("password")
            else [f"Bearer {self.twin_token}", f"Bearer {self.tokens['ann']}"]
        )
        statuses = [
            get(gateway, f"{api.base_path}-twin/data/1", headers={"Authorization": login})[0] for login in logins
        ]
        if statuses != [200, 401]:
            self.failures.append((f"the twin responds wrongly: {statuses}", f"FEATURES={','.join(api.features)}"))
