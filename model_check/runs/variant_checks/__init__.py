"""What ``check`` does for a variant beyond its models."""
