"""Authentication, authorization and revocation."""
