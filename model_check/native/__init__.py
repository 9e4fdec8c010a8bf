"""The native engine: each model is compiled with LLVM to a program that searches its state
space."""
