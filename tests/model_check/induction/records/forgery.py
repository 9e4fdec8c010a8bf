"""Forge the queries of a record, as they are in the JSON of a lock file."""

ADDRESSES = ["", "g0", "g1", "g2", "g0+g0", "g0+g1", "g0+g1+g2", "g1/p0", "g1/h0", "g9", "/"]


def mutate_queries(queries, lemmas, rng):
    """Change steps, lemmas and addresses, with words from elsewhere in the record. Most parts then
    claim all ``lemmas``, before and after the step."""
    parts = [x for own in queries.values() for x in own.values() if "steps" in x]
    steps = [x for part in parts for x in part["steps"]]
    words = [x for step in steps for x in step.split()]
    names = [x + y for x in lemmas for y in ("", "'")]
    for part in parts:
        own = part["steps"]
        for i in range(len(own)):
            if rng.random() < 0.2:
                line = own[i].split()
                line[rng.randrange(len(line))] = rng.choice(words)
                own[i] = " ".join(line)
        own += rng.choices(steps, k=rng.randrange(9))
        part["lemmas"] = names if rng.random() < 0.7 else rng.sample(names, 2)
        part["opaque"] = rng.choice(["", "", "", "all"])
    for own in queries.values():
        own |= {x: rng.choice(parts) for x in rng.sample(ADDRESSES, 3)}
        own.pop(rng.choice(ADDRESSES), None)
