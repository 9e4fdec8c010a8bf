"""A witness of a refinement serves only the concrete actions that have its parameters."""

from ballotproof.spec.lang import action

from .test_refinement import Buffered, Counters, Node, proved


class Direct(Buffered):
    @action
    def skip_the_buffer(self, a: Node) -> None:
        self.flushed[a] += 1

    def total(self, b: Node) -> int:
        """This is the new count after `flush`, but not after `skip_the_buffer`."""
        return self.flushed[b] + self.waiting[b]


def test_an_action_without_the_parameter_of_a_witness_is_proved_without_it():
    assert proved(Direct, witnesses={Counters.rise: Direct.total}).unproved == ()
