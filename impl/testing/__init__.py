"""The harness in which searches, comparisons and the book drive the cores without a clock."""
