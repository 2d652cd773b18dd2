"""The generated test of transparency: a valid call arrives unchanged, whatever its transport and the API's settings.

cases.py has the requests and responses, clients.py the transports, and features.py the settings. check.py crosses them and compares both
ends, allowing only the changes in exceptions.py. calls.py has the tests, which choose how much is crossed.
"""
