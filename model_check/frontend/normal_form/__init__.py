"""Rewrite a method to Python with the same meaning and fewer forms.

A method that cannot be translated as it is written is translated in this form; see
:func:`.normalise.normalise`. Plain Python still runs the user's own text, so the validation of each
result covers these rewrites too.
"""
