"""Slow, numerous and hostile clients, and the limits on memory."""
