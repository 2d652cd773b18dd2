"""Crosses every kind of credential, alone and in pairs, with every guard."""
