"""Rate limits and quotas, in one gateway and across replicas."""
