"""Each Security in the manual's table of providers admits that provider's token for the API, and no other application's.

The tokens have the forms that the providers document, with the table's placeholders as values. Their keys are on loopback.
"""

import pytest

from support import algorithms
from support.calls import call
from support.jwks import Issuer
from support.manifest import DOCUMENT, fields, laptop, resource
from support.providers import provider_securities
from support.world import NOW, running

# For each provider: the claims of a token for the API, and how the tokens that must be refused differ. None removes a claim.
TOKENS = {
    "Keycloak": (
        {
            "iss": "https://HOST/realms/REALM",
            "aud": ["API", "account"],
            "sub": "8f6b1c0e-2d6e-4c53-9d3b-6a1f0f0b7a11",
            "typ": "Bearer",
            "azp": "shop-web",
            "realm_access": {"roles": ["offline_access", "uma_authorization"]},
            "scope": "openid profile email",
        },
        [{"aud": "account", "azp": "wiki"}, {"aud": "API", "azp": "API", "typ": "ID", "scope": None}],
    ),
    "Entra ID": (
        {
            "iss": "https://login.microsoftonline.com/TENANT/v2.0",
            "aud": "API_ID",
            "azp": "CLIENT_ID",
            "azpacr": "1",
            "sub": "HKZpfaHyWadeOouYlitjrI-KffTm222X5rrV3xDqfKQ",
            "tid": "TENANT",
            "scp": "access_as_user",
            "ver": "2.0",
        },
        [{"aud": "another-api"}, {"azp": "another-client", "scp": None}, {"azp": None, "scp": None, "nonce": "1"}],
    ),
    "Auth0": (
        {
            "iss": "https://DOMAIN/",
            "aud": ["API_IDENTIFIER", "https://DOMAIN/userinfo"],
            "sub": "auth0|6553da60a54af58e29493993",
            "azp": "shop-web",
            "scope": "openid read:orders",
        },
        [{"aud": ["https://payroll.example", "https://DOMAIN/userinfo"]}, {"aud": "shop-web", "scope": None}],
    ),
    "Okta": (
        {
            "ver": 1,
            "jti": "AT.1",
            "iss": "https://DOMAIN/oauth2/SERVER",
            "aud": "SERVER_AUDIENCE",
            "cid": "CLIENT_ID",
            "uid": "00u1",
            "sub": "ann@shop.example",
            "scp": ["openid", "orders"],
        },
        [{"cid": "another-client"}, {"jti": "ID.1", "aud": "CLIENT_ID", "cid": None, "scp": None}],
    ),
    "Cognito": (
        {
            "iss": "https://cognito-idp.REGION.amazonaws.com/POOL",
            "sub": "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee",
            "client_id": "CLIENT_ID",
            "token_use": "access",
            "scope": "openid orders/read",
            "cognito:groups": ["staff"],
            "username": "ann",
        },
        [{"client_id": "another-client"}, {"client_id": None, "aud": "another-client", "token_use": "id"}],
    ),
    "Google": (
        {
            "iss": "https://accounts.google.com",
            "aud": "CLIENT_ID",
            "azp": "CLIENT_ID",
            "sub": "110169484474386276334",
            "hd": "DOMAIN",
            "email": "ann@DOMAIN",
            "email_verified": True,
            "at_hash": "HK6E_P6Dh8Y93mRNtsDB1Q",
        },
        [
            {"aud": "another-site", "azp": "another-site"},
            {"hd": None, "azp": "1", "email": "job@stranger.iam.gserviceaccount.com", "at_hash": None},
        ],
    ),
    "Firebase": (
        {
            "iss": "https://securetoken.google.com/PROJECT",
            "aud": "PROJECT",
            "auth_time": NOW,
            "user_id": "u1",
            "sub": "u1",
            "firebase": {"identities": {"email": ["ann@shop.example"]}, "sign_in_provider": "password"},
        },
        [{"iss": "https://securetoken.google.com/another-project", "aud": "another-project"}],
    ),
    "Zitadel": (
        {
            "iss": "https://DOMAIN",
            "aud": ["CLIENT_ID", "PROJECT_ID"],
            "client_id": "CLIENT_ID",
            "sub": "3001",
            "urn:zitadel:iam:org:project:PROJECT_ID:roles": {"admin": {"4001": "shop.example"}},
        },
        [
            {"aud": ["another-client", "another-project"], "client_id": "another-client"},
            {"aud": ["another-client", "another-project", "PROJECT_ID"], "client_id": "another-client"},
        ],
    ),
    "GitHub Actions": (
        {
            "iss": "https://token.actions.githubusercontent.com",
            "aud": "API",
            "sub": "repo:OWNER/shop:ref:refs/heads/main",
            "repository": "OWNER/shop",
            "repository_owner": "OWNER",
            "ref": "refs/heads/main",
            "actor": "ann",
        },
        [
            {"aud": "sts.amazonaws.com"},
            {"sub": "repo:eve/shop:ref:refs/heads/main", "repository": "eve/shop", "repository_owner": "eve"},
        ],
    ),
}


@pytest.mark.story(
    variants=[(f"the table's Security for {name} admits only its tokens", name) for name in provider_securities()]
)
def a_row_of_the_table_works(world, _, provider):
    securities = provider_securities()
    assert securities.keys() == TOKENS.keys()
    claims, others = TOKENS[provider]

    def status(changes):
        payload = {name: value for name, value in (claims | changes).items() if value is not None}
        token = world.tokens.sign(payload | {"iat": NOW, "exp": NOW + 3600})
        return call(gateway, "/count", {"Authorization": f"Bearer {token}"}).status

    with running(Issuer()) as issuer:
        issuer.keys = [algorithms.jwk(world.tokens.key, "RSA")]
        entry = securities[provider] | {"jwksURL": f"http://127.0.0.1:{issuer.port}/keys"}
        spec = fields(world, operations=[], security=["idp"])
        with laptop(world, DOCUMENT, spec, [], [resource("Security", "idp", entry)]) as gateway:
            assert [status(changes) for changes in [{}, *others]] == [200] + [401] * len(others)
