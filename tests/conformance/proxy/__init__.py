"""Forwarding to backends: connections, TLS, traffic rules and hooks."""
