"""The gateways, backends and clients that the tests share."""
