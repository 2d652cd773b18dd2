"""Logs, metrics, traces and usage events."""
