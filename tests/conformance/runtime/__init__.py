"""Starting, reconfiguring and stopping a gateway."""
