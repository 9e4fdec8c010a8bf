"""Assemble a model's generated functions and the kernels into a program, and cache it."""
