name: ballotproof
description: Check the models and proofs of a project, and show counterexamples in the job's summary.
branding:
  icon: check-circle
  color: green
inputs:
  specs:
    description: Files, folders or patterns, one a line. By default, those of pyproject.toml.
    default: ""
  options:
    description: Further options of `ballotproof ci`, such as `--strict --sarif report.sarif`.
    default: ""
  python-version:
    description: The Python to install. If empty, the job's own is used, with its packages.
    default: "3.13"
runs:
  using: composite
  steps:
    - if: inputs.python-version != ''
      uses: actions/setup-python@v5
      with:
        python-version: ${{ inputs.python-version }}
    - name: Install
      shell: bash
      # Without isolation, the kernels are built by the llvmlite that is pinned, and so they match.
      run: |
        python -m pip install --constraint "$GITHUB_ACTION_PATH/constraints.txt" hatchling editables llvmlite msgspec
        python -m pip install --constraint "$GITHUB_ACTION_PATH/constraints.txt" --no-build-isolation "${GITHUB_ACTION_PATH}[tla]"
    - id: restore
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/ballotproof
        key: ballotproof-${{ runner.os }}-${{ github.job }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ballotproof-${{ runner.os }}-${{ github.job }}-
    - name: Check
      shell: bash
      env:
        BALLOTPROOF_CACHE: ${{ runner.temp }}/ballotproof/native
        SPECS: ${{ inputs.specs }}
        OPTIONS: ${{ inputs.options }}
      run: |
        read -r -d '' -a options <<< "$OPTIONS" || true
        IFS=$'\n' read -r -d '' -a specs <<< "$SPECS" || true
        python -m ballotproof ci "${options[@]}" -- "${specs[@]}"
    - if: always() && steps.restore.outcome == 'success' # a red run has answers worth keeping too
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/ballotproof
        key: ${{ steps.restore.outputs.cache-primary-key }}
