"""Lower the IR to functions on 64-bit words: the state layout, actions and properties."""
