- 117 of 117 models with a stated number of distinct states give exactly that number.
- 16 of 16 with a stated failure fail in that way. TLC named the violated property of 10, the same as ours in 10.

| `check` refuses, or finds no value | modules |
| --- | --- |
| Init does not say what passes is | 2 |
| \"install\" is not in the domain of \[mode \|\-\> \"bfs\", deadlock \|\-\> TRUE, worker \|\-\> 1\] | 1 |

| `check` stays in Python for | modules |
| --- | --- |
| native code cannot take TLCGet or TLCSet during the search | 1 |
