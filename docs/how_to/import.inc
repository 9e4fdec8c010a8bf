`import` takes 123 of the 124 models that state a count or a failure, 104 of them with every property. All results pass `mypy --strict`. Each was compared with its module for the first levels (about 300 states), except 5 whose first levels are too wide.

| refused | models |
| --- | --- |
| not done in time | 1 |

| left out, with a warning | models |
| --- | --- |
| fairness as a property | 8 |
| a VIEW: the states that it merges stay distinct | 3 |
| a liveness property about steps | 2 |
| a temporal formula of another form | 2 |
| an assumption on behaviours other than fairness | 2 |
| an ACTION_CONSTRAINT, which becomes a guard | 1 |
| fairness of steps that Next does not have | 1 |
| fairness under an ACTION_CONSTRAINT | 1 |
| the operator TLCSet | 1 |

| the result on the native engine | models |
| --- | --- |
| the stated count | 92 |
| the stated failure | 14 |
| not done in time | 8 |
| runs; the stated count is under SYMMETRY or VIEW | 8 |
| no failure, as a property is left out | 1 |
