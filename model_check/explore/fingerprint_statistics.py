"""The probability that a search which stores only fingerprints of states has omitted a state.

For n states and b bits, it is at most n(n + 1) / 2**(b + 1). That holds because each search draws
its hash function from a strongly universal family (:mod:`..native.lower.fingerprints`), with
coefficients from SHAKE128, whose output is assumed to be random.
"""

from __future__ import annotations

from ...spec.lang.classes import dataclass

__all__ = ["FingerprintStatistics"]


@dataclass(frozen=True, slots=True, kw_only=True)
class FingerprintStatistics:
    """How a search with ``--fingerprint`` distinguished states.

    ``bits`` is None if a state is no larger than a fingerprint: then whole states are stored, and
    nothing can be omitted. ``key_bytes`` is the size of a state, ``seed`` selects the hash
    function, and ``kept`` is the number of stored fingerprints.
    """

    bits: int | None
    key_bytes: int
    seed: int
    kept: int
    asked_bits: int = 128

    @property
    def omission_probability(self) -> float:
        """An upper bound on the probability that a state was omitted.

        The search is exact until it omits its first state. So if it omits any and keeps n, two of
        the first n + 1 distinct states share a fingerprint. That makes n(n + 1)/2 pairs, each of
        which collides with probability 2^-bits.

        >>> small = FingerprintStatistics(bits=8, key_bytes=20, seed=0, kept=7)
        >>> small.omission_probability == 28 / 256
        True
        """
        if self.bits is None:
            return 0.0
        return min(1.0, self.kept * (self.kept + 1) / 2 / (1 << self.bits))

    @property
    def seed_text(self) -> str:
        """The seed in the form that ``--fingerprint-seed`` takes."""
        return f"{self.seed:032x}"

    def text(self) -> str:
        """Return a sentence for the report.

        >>> FingerprintStatistics(bits=None, key_bytes=14, seed=0, kept=9).text()
        'states told apart as a whole: one takes 14 bytes, no more than a fingerprint of 128 bits'
        >>> large = FingerprintStatistics(bits=128, key_bytes=40, seed=255, kept=8_220_065)
        >>> print(large.text())
        states told apart by 128-bit fingerprints; the probability that any was omitted is below \
1.0e-25 (--fingerprint-seed 000000000000000000000000000000ff)
        """
        if self.bits is None:
            return (
                f"states told apart as a whole: one takes {self.key_bytes} bytes, no more than a "
                f"fingerprint of {self.asked_bits} bits"
            )
        return (
            f"states told apart by {self.bits}-bit fingerprints; the probability that any was "
            f"omitted is below {format_rounded_up(self.omission_probability)} "
            f"(--fingerprint-seed {self.seed_text})"
        )


def format_rounded_up(x: float) -> str:
    """Format a number with two significant digits, rounding up.

    >>> format_rounded_up(1.01e-25), format_rounded_up(1.0)
    ('1.1e-25', '1.0e+00')
    """
    text = f"{x:.1e}"
    if float(text) < x:
        digits, _, power = text.partition("e")
        text = f"{float(f'{float(digits) + 0.1:.1f}e{power}'):.1e}"
    return text
