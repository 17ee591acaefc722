name: checks
on:
  push:
  schedule:
    - cron: "17 3 * * 0"
permissions:
  contents: read
jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 0, persist-credentials: false }
      - run: conda create -q -y -p ~/tools --override-channels -c conda-forge micromamba
      # The tests need root for network namespaces, control groups and small disks.
      - run: >-
          sudo env PATH="$PATH:$HOME/tools/bin"
          ${{ github.event_name == 'schedule' && 'bin/soak.sh platforms' || '.ci/run' }}
      - if: failure() && github.event_name == 'schedule'
        run: tail -n 200 target/soak/*.log
