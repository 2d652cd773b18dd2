"""The effect of documents, fields and policies, and validation against schemas."""
