"""Translation validation of the first-order encoding on which a proof rests."""
