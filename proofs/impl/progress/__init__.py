"""Progress of the cores, for every size: a model of the end of faults, and a ranking, for each."""
