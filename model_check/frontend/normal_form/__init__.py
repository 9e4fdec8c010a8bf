"""Rewrite a method to Python with the same meaning and fewer forms.

A method that cannot be translated as it is written is translated in this form; see
:func:`.normalise.normalise`. Plain Python still runs the user's own text, so the validation of each
result covers these rewrites too.

Each rewrite states the condition under which it keeps the meaning. Where that is not met, it leaves
the code alone, or adds a node that the translation refuses. A rewrite may add errors, but never
lose one. ``tests/model_check/frontend/normal_form/conditions.txt`` has cases on both sides of each.
"""
