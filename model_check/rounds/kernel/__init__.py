"""The search by rounds, as a kernel: Python that is compiled, and interpreted only in a browser.

It knows no protocol. It calls a *step program* (:mod:`...native.step`), which is either the
compiled handlers, or :mod:`.tables` in front of the Python ones. The modules, from the bottom up:

* :mod:`.memory` maps the words that the search adds to those of the step program, and
  :mod:`.records` names the fields of its blocks.
* :mod:`.containers` and :mod:`.choices` have lists, a hash map, a priority queue and random
  numbers.
* :mod:`.parts` describes values, and :mod:`.state` keeps those descriptions and snapshots.
* :mod:`.features`, :mod:`.outlines` and :mod:`.copies` are the guides: they say what is rare.
* :mod:`.steps` takes single steps. :mod:`.stimuli`, :mod:`.groups`, :mod:`.late_messages` and
  :mod:`.own_steps` choose them, :mod:`.instant_replies` tries some, and :mod:`.schedule` plays a
  round of them. :mod:`.takeovers` drives one node to a new output instead.
* :mod:`.archives` keeps rare states, and :mod:`.exploration` continues runs from them.
* :mod:`.recoveries` looks for stalls in those states.
* :mod:`.extent` measures the runs for the report.

The language (:mod:`...native.machine.emit`) has only ints and no exceptions. When a run fails,
``STATUS`` is set, every further step does nothing, and the calls return one by one.
"""
