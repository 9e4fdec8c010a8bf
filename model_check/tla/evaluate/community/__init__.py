"""Python implementations of the commonly used TLA+ community modules.

The originals are defined through CHOOSE and recursion, which would be slow here. **Source** the
definitions in https://github.com/tlaplus/CommunityModules, whose tests these pass.
"""
